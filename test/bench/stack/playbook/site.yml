# The equivalent of stack.circuit.hcl. It is written for speed: it gathers no facts, installs all packages in one
# transaction, and sets up the database in one task. It uses only the modules of ansible-core.
#
# The playbook does less than the circuits. It does not compare the live firewall rules or the role's password and
# privileges, does not check the services after a restart, and cannot roll back a change that locks it out.
- hosts: all
  become: true
  gather_facts: false
  vars_files: [passwords.json]

  tasks:
    - name: Packages
      apt:
        name: [nftables, postgresql-15, redis-server, nginx-light, prometheus-node-exporter]
        update_cache: true
        cache_valid_time: 86400

    - name: Group
      group: { name: developers }

    - name: Users
      user: { name: "{{ item.name }}", groups: "{{ item.groups }}", shell: /bin/bash }
      loop:
        - { name: alice, groups: [adm] }
        - { name: bob, groups: [developers] }

    # The trailing slash makes the same task create the directory.
    - name: SSH keys
      copy:
        src: "{{ item }}/authorized_keys"
        dest: "/home/{{ item }}/.ssh/"
        owner: "{{ item }}"
        group: "{{ item }}"
        mode: "0600"
        directory_mode: "0700"
      loop: [alice, bob]

    - name: Sudo
      copy:
        dest: /etc/sudoers.d/person-alice
        content: "alice ALL=(ALL:ALL) NOPASSWD: ALL\n"
        mode: "0440"
        validate: visudo -cf %s

    - name: Firewall rules
      copy:
        dest: /etc/nftables.conf
        content: |
          flush ruleset
          table inet filter {
            chain input {
              type filter hook input priority 0; policy drop;
              ct state established,related accept
              iif lo accept
              ip saddr 192.0.2.0/24 tcp dport 9100 accept
              tcp dport 22 accept
              tcp dport 443 accept
              tcp dport 80 accept
              meta l4proto { icmp, ipv6-icmp } accept
              udp sport 67 udp dport 68 accept
              udp sport 547 udp dport 546 accept
            }
          }
        validate: nft -c -f %s
      notify: Reload the firewall

    - name: PostgreSQL settings
      copy:
        dest: /etc/postgresql/15/main/conf.d/stack.conf
        content: |
          listen_addresses = '*'
          log_lock_waits = 'on'
          max_connections = '50'
          password_encryption = 'scram-sha-256'
          port = '5432'
          work_mem = '8MB'
        owner: postgres
        group: postgres
        mode: "0640"
        validate: /usr/lib/postgresql/15/bin/postgres -C port -D /var/lib/postgresql/15/main -c config_file=%s
      notify: Restart PostgreSQL

    - name: PostgreSQL access rules
      copy:
        dest: /etc/postgresql/15/main/pg_hba.conf
        content: |
          local all all peer
          local replication all peer
          host all all 127.0.0.1/32 scram-sha-256
          host all all ::1/128 scram-sha-256
          hostssl shop shop 192.0.2.0/24 scram-sha-256
        owner: postgres
        group: postgres
        mode: "0640"
      notify: Restart PostgreSQL

    - name: Redis directory
      file: { path: /etc/redis, state: directory, mode: "2750" }

    - name: Redis directory after package upgrades
      shell: >-
        dpkg-statoverride --list /etc/redis ||
        { dpkg-statoverride --add redis redis 2750 /etc/redis && echo added; }
      register: override
      changed_when: override.stdout == "added"

    - name: Redis settings
      copy:
        dest: /etc/redis/stack.conf
        content: |
          bind 127.0.0.1 -::1
          appendonly no
          maxmemory 64mb
          maxmemory-policy noeviction
          port 6379
          protected-mode yes
          requirepass "{{ redis_password }}"
        group: redis
        mode: "0640"
      no_log: true
      notify: Restart Redis

    - name: Redis include
      lineinfile: { path: /etc/redis/redis.conf, line: include /etc/redis/stack.conf }
      notify: Restart Redis

    - name: nginx configuration
      copy: { src: nginx.conf, dest: /etc/nginx/nginx.conf, mode: "0644", validate: nginx -t -q -c %s }
      notify: Reload nginx

    - name: Exporter arguments
      copy:
        dest: /etc/default/prometheus-node-exporter
        content: |
          ARGS='--web.listen-address=:9100 --collector.textfile.directory=/var/lib/prometheus/node-exporter'
        mode: "0644"
      notify: Restart the exporter

    - name: Exporter labels
      copy:
        dest: /var/lib/prometheus/node-exporter/stack.prom
        content: |
          conn3x_host_info{host="{{ inventory_hostname }}",team="shop"} 1
        mode: "0644"

    - name: Services
      systemd_service: { name: "{{ item }}", state: started, enabled: true }
      loop: [nftables, postgresql@15-main, redis-server, nginx, prometheus-node-exporter]

    - name: Role, database and extension
      become_user: postgres
      command:
        cmd: psql -XAt -v ON_ERROR_STOP=1
        chdir: /
        stdin: |
          SELECT format('CREATE ROLE shop LOGIN PASSWORD %L', '{{ database_password }}')
            WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = 'shop') \gexec
          SELECT $$CREATE DATABASE shop OWNER shop TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'$$
            WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'shop') \gexec
          \connect shop
          SELECT 'CREATE EXTENSION pg_trgm' WHERE NOT EXISTS (SELECT FROM pg_extension WHERE extname = 'pg_trgm') \gexec
      no_log: true
      register: sql
      changed_when: "'CREATE' in sql.stdout"

  handlers:
    - name: Reload the firewall
      systemd_service: { name: nftables, state: reloaded }
    - name: Restart PostgreSQL
      systemd_service: { name: postgresql@15-main, state: restarted }
    - name: Restart Redis
      systemd_service: { name: redis-server, state: restarted }
    - name: Reload nginx
      systemd_service: { name: nginx, state: reloaded }
    - name: Restart the exporter
      systemd_service: { name: prometheus-node-exporter, state: restarted }
