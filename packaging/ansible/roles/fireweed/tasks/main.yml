---
- name: Check the variables
  ansible.builtin.fail:
    msg: >-
      Set fireweed_repository, and set fireweed_kit to a file in an existing folder of the controller.
      Nothing was changed.
  when: not (fireweed_repository and fireweed_kit and fireweed_kit_path | dirname is directory)

- name: Survey
  ansible.builtin.import_tasks: survey.yml

- name: Install
  ansible.builtin.import_tasks: install.yml

- name: Give the agent its new variables before it is asked for a backup
  ansible.builtin.meta: flush_handlers

- name: Create the repository on the first machine
  ansible.builtin.include_tasks: create.yml
  when:
    - not ansible_check_mode
    - inventory_hostname == ansible_play_batch | first
    - fireweed_kit_path is not exists
    - "'configured' not in ansible_play_batch | map('extract', hostvars, ['fireweed_survey', 'stdout_lines']) | flatten"

# This also collects the kit of a run that was interrupted.
- name: Move a new recovery kit to the controller
  ansible.builtin.include_tasks: collect_kit.yml
  when:
    - not ansible_check_mode
    - fireweed_is_configured
    - "'new-kit' in fireweed_survey.stdout_lines"

- name: Check the recovery kit
  ansible.builtin.import_tasks: check_kit.yml
  when: fireweed_is_configured or not ansible_check_mode

- name: Switch to the key of a new recovery kit
  ansible.builtin.shell:
    cmd: |
      {{ fireweed_load_environment }}
      fireweed rekey --recipient {{ fireweed_writing_keys | regex_findall('age1[a-z0-9]{58}') | join(',') }}
  when:
    - fireweed_is_configured
    - fireweed_has_retired_key
  changed_when: true
  notify: Restart the agent

- name: Give the agent its new key before it is asked for a backup
  ansible.builtin.meta: flush_handlers

# On a machine that has a configuration, init only backs up and makes sure that the agent runs.
- name: Configure the machine with the keys for writing, and start the agent
  ansible.builtin.shell:
    cmd: |
      {{ fireweed_load_environment }}
      keys=$(mktemp /run/fireweed-keys.XXXXXX) || exit
      trap 'rm -f "$keys"' EXIT
      cat >"$keys"
      {{ fireweed_init_command }} {{ '' if fireweed_is_configured else '--identity "$keys"' }}
    stdin: "{{ fireweed_writing_keys }}"
  when: not ansible_check_mode
  register: fireweed_init
  changed_when: fireweed_init.stdout | default('') is search('"changed":\\s*true')
  failed_when: false
  no_log: true

# Exit code 3 means set up but not ready, which doctor judges once all machines are set up.
- name: Show why the machine could not be set up
  ansible.builtin.debug:
    msg: "{{ fireweed_init.stderr_lines | default(fireweed_init.msg) }}"
  when:
    - not ansible_check_mode
    - fireweed_init.rc | default(1) not in [0, 3]
  failed_when: true

- name: Check that a recovery would work
  when: fireweed_is_configured or not ansible_check_mode
  block:
    - name: Run doctor
      ansible.builtin.shell: |
        {{ fireweed_load_environment }}
        fireweed doctor -c /etc/fireweed/fireweed.yaml 2>&1
      register: fireweed_doctor
      changed_when: false
      failed_when: false
      check_mode: false

    - name: Require that doctor says ready
      ansible.builtin.debug:
        msg: "{{ fireweed_doctor.stdout_lines }}"
      failed_when: fireweed_doctor.rc != 0

    # Otherwise this would show only when the machine is gone.
    - name: Warn of a member's name that a recovery would not know
      ansible.builtin.debug:
        msg: "WARNING: this machine's member is not {{ fireweed_member }}. For recover.yml, set fireweed_member: {{ item }}"
      loop: "{{ fireweed_doctor.stdout | default('') | regex_findall('ok +settings +([^ ]+) has ') }}"
      when: item != fireweed_member
