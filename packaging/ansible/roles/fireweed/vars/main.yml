---
fireweed_kit_path: "{{ fireweed_kit | expanduser | realpath }}"
# The lookup decrypts a kit that is in a vault.
fireweed_kit_text: "{{ lookup('ansible.builtin.file', fireweed_kit_path) }}"
fireweed_writing_keys: "{{ fireweed_kit_text.splitlines() | select('match', '#> ') | join('\n') }}"

# On the machines, a kit is only ever below /run, which is in memory.
fireweed_new_kit: /run/fireweed-setup/recovery-kit.txt
fireweed_recovery_script: /run/fireweed-playbook.sh
# The exit code with which that script says that the recovery goes on.
fireweed_still_running: 75

fireweed_package_copy: /var/cache/fireweed/fireweed{{ fireweed_package | splitext | last }}
fireweed_is_configured: "{{ 'configured' in fireweed_survey.stdout_lines }}"
fireweed_recipients: "{{ fireweed_survey.stdout_lines | select('match', '[a-z0-9]{16}$') | list }}"
fireweed_has_retired_key: "{{ fireweed_recipients | map('regex_replace', '^', 'retired-') | select('in', fireweed_kit_text) | list is truthy }}"

# Ansible's own environment keyword would show the credentials with -vvv, in spite of no_log.
fireweed_load_environment: set -a; [ ! -e /etc/default/fireweed ] || . /etc/default/fireweed; set +a
fireweed_init_command: >-
  fireweed init {{ fireweed_repository | quote }} --discover --enable --write-out json
  {{ fireweed_init_flags | map('quote') | join(' ') }}
