# Uses the modules of ansible-core where Ansible and Conn3x have different defaults or formats.
- hosts: all
  become: true
  gather_facts: false
  vars:
    port: 8080
    private_mode: 0640
    words: two words
    quoted: "it's $x; `id`"
    jobs:
      - { name: kept job, state: present }
      - { name: old job, state: absent }
    people:
      - { name: ann, groups: "adm,staff", password: "!" }
      - { name: ben, groups: "", password: "$6$salt$Q0hash" }
  tasks:
    - name: packages
      apt: { name: "{{ item }}", install_recommends: false, cache_valid_time: 3600 }
      loop: [tree, curl]
    - name: pinned package
      apt: name=conn3x-lib=1.0
    - name: package whose service stays stopped
      apt: { name: nginx-light, policy_rc_d: 101, install_recommends: false }
    - name: held package
      dpkg_selections: { name: tree, selection: hold }
    - name: answer
      debconf: { name: example, question: example/enable, vtype: boolean, value: true }
    - name: source
      apt_repository: { repo: "deb-src [trusted=yes] file:/srv/lab-apt/ ./", update_cache: false }

    - name: team
      group: { name: team, gid: 2100 }
    - name: people
      user:
        name: "{{ item.name }}"
        groups: "{{ item.groups }}"
        password: "{{ item.password }}"
        shell: /bin/bash
        group: team
        expires: 1900000000
      loop: "{{ people }}"
    - name: system account
      user: { name: app, system: yes, uid: 900, group: team, home: /srv/app, password: "*" }
    - name: password of new accounts only
      user: { name: "{{ item }}", password: "$6$new$Q0hash", update_password: on_create }
      loop: [plain, cid]
    - name: host key
      known_hosts:
        name: git.example
        path: /srv/known_hosts
        key: git.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f

    - name: directory
      file: path=/srv/m state=directory mode=u=rwX,g=rX,o=rX
    - name: decimal mode
      copy: { dest: /srv/m/decimal, content: "", mode: 420 }
    - name: mode from a variable
      template: { src: app.conf.j2, dest: /srv/m/app.conf, mode: "{{ private_mode }}", group: team }
    - name: relative mode
      copy: { src: one.conf, dest: /srv/m/, mode: +x }
    - name: existing file is kept
      copy: { src: one.conf, dest: /srv/existing, force: no, mode: "0600" }
    - name: missing file is created
      copy: { dest: "/srv/{{ item }}", content: "initial\n", force: no }
      loop: [m/initial, linked]
    - name: directory itself
      copy: { src: tree, dest: /srv/m/outer, mode: "0640" }
    - name: directory contents
      copy: { src: tree/, dest: /srv/m/inner }
    - name: into a standard directory
      copy: { src: mark.sh, dest: /usr/local/bin, mode: "0755" }
    - name: into a directory of the host
      copy: { src: "{{ item }}", dest: /srv/found, mode: u+x }
      loop: [one.conf, mark.sh]
    - name: into a directory or to a new name
      copy: { src: one.conf, dest: "/srv/{{ item }}" }
      loop: [found-link, m/renamed]
    - name: into the directory of a package
      copy: { src: one.conf, dest: /var/www/html }
    - name: into a directory on the host
      copy: { src: /srv/existing, dest: /srv/found, remote_src: yes }
    - name: archive whose marker exists
      unarchive:
        { src: /srv/one.tar, dest: /srv/found, remote_src: yes, owner: app, creates: /srv/found/packed }
    - name: copy on the host
      copy: { src: /srv/existing, dest: /srv/m/copied, remote_src: yes, owner: app }
    - name: link
      file: { src: /srv/linked, dest: /srv/m/link, state: link, owner: app }
    - name: touched
      file:
        path: /srv/m/touched
        state: touch
        mode: "0600"
        modification_time: preserve
        access_time: preserve
    - name: removed
      file: { path: /srv/removed, state: absent }

    - name: last match is replaced
      lineinfile: { path: /srv/edited-link, regexp: "^#?a=", line: a=9 }
    - name: before the last anchor
      lineinfile: { path: /srv/edited, insertbefore: "^Match", line: before }
    - name: after the first anchor
      lineinfile: { path: /srv/edited, insertafter: "^Match", firstmatch: yes, line: after }
    - name: pattern matches the line ending
      lineinfile: { path: /srv/edited, regexp: '^bare\s', line: bare 1 }
    - name: backreferences
      lineinfile: { path: /srv/edited, regexp: '^(key)\s+\w+$', line: '\1\tnew', backrefs: yes }
    - name: literal search
      lineinfile: { path: /srv/edited, search_string: "x.*", state: absent }
    - name: new file
      lineinfile: { path: /srv/m/lines, line: "{{ item }}", create: yes, mode: 0600, owner: app }
      loop: [z, a, m]
    - name: default block
      blockinfile: { path: /srv/edited, insertbefore: "^Match", block: "one\ntwo" }
    - name: own marker
      blockinfile: { path: /srv/m/page, create: yes, marker: "<!-- {mark} menu {{ port }} -->", block: menu }
    - name: replacement
      replace: { path: /srv/replaced, after: 'start.*?\n', regexp: '^(\w+) (\d+)$', replace: '\1:\n\2' }

    - name: cron jobs
      cron: { name: "{{ item.name }}", state: "{{ item.state }}", user: plain, minute: 5, job: "true" }
      loop: "{{ jobs }}"
    - name: cron variable
      cron: { name: MAILTO, env: yes, job: "" }
    - name: own crontab
      cron: { name: nightly, special_time: daily, job: "echo 'a  b'" }
    - name: first job in a file
      cron: { name: first, cron_file: shared, user: root, hour: 1, job: "true" }
    - name: disabled job in a file
      cron: { name: second, cron_file: shared, user: app, weekday: 0, job: "true", disabled: yes }
    - name: variable in a file
      cron: { name: PATH, env: yes, cron_file: shared, user: root, job: /bin }

    - name: service
      service: name=lab-web state=started enabled=yes
    - name: masked unit
      systemd: { name: fstrim.timer, masked: yes, daemon_reload: yes }

    - name: command without a shell
      command: touch a;b *.none $UNSET "c $1 d" 'e|f' g\ h {{ words }} '{{ port }}' "$HOME/../srv/m/home" '$GIVEN'
      environment: { GIVEN: given name }
      args: { chdir: /srv/m, creates: "a;*" }
    - name: argument list
      command: { argv: [touch, "/srv/m/{{ quoted }}", $HOME/../srv/m/argv], creates: /srv/m/argv }
    - name: standard input
      command: { cmd: tee /srv/m/input, stdin: text, creates: /srv/m/input }
    - name: other shell
      shell: |
        cat
        echo {a,b} >/srv/m/bash
      args: { executable: /bin/bash, creates: /srv/m/bash }
    - name: script
      script: mark.sh "a b" $((1 + 1))
      args: { creates: /srv/m/script }

    - name: status
      stat: path=/srv/m/app.conf
      register: status
    - name: listing
      find: { paths: /srv/m/inner, recurse: yes, patterns: "a,b" }
      register: listing
    - name: account
      getent: { database: passwd, key: app }
    - name: content
      slurp: src=/srv/existing
      register: existing
    - name: installed packages
      package_facts:
    - name: services
      service_facts:
    - name: results
      copy:
        dest: /srv/m/results
        content: |
          {{ status.stat.mode }} {{ status.stat.gr_name }} {{ status.stat.isreg }} {{ status.stat.size }} {{ listing.matched }}
          {{ getent_passwd.app[4] }} {{ existing.content | b64decode }}
          {{ ansible_facts.packages['conn3x-lib'][0].version }} {{ ansible_facts.services['lab-web.service'].state }} {{ ansible_facts.services['lab-web.service'].status }}
