# Each task has a parameter that decides its result, and that no step can express.
- hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: mode of extracted files
      unarchive: { src: /tmp/manual/one.tar, dest: /tmp/manual, remote_src: yes, mode: "0600" }
    - name: first match is replaced
      lineinfile: { path: /tmp/manual/lines, regexp: "^a=", line: a=9, firstmatch: yes }
