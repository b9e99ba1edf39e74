---
- name: Require this cluster's recovery kit on the controller
  ansible.builtin.fail:
    msg: >-
      {{ fireweed_kit_path }} {{ 'has other keys than this machine' if fireweed_kit_path is file else 'is missing' }}.
      The backups are unchanged, but cannot be restored without their recovery kit.
      Set fireweed_kit to the file that the first set-up of this cluster wrote, or the last fireweed rekey.
  when: >-
    fireweed_kit_path is not file
    or (fireweed_recipients is truthy and fireweed_recipients | select('in', fireweed_kit_text) | list is falsy)
  any_errors_fatal: true
