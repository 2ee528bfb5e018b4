/** Playbooks whose tasks append to files below the directory in the variable `root`, so that the files show what has run. */
const log = (text: string) => `shell: echo ${text} >> {{ root }}/log`;

export const vaultPassword = "open-sesame";
export const vaultedValue = "planted-secret";

export const keywordProject: Readonly<Record<string, string>> = {
  password: vaultPassword,
  "inventory/hosts": `
[web]
web1 ansible_connection=local
web2 ansible_connection=local
[other]
unreachable ansible_host=127.0.0.1 ansible_port=1
`,
  "secrets/hosts": "web1 ansible_connection=local\n",
  "secrets/group_vars/all.yml": `
token: "{{ vault_token }}"
vault_token: !vault |
          $ANSIBLE_VAULT;1.1;AES256
          32633234393261316338336433343835316138346164636466623335633332373933333330383061
          3032333966373064633433356136623465386537633333660a616464656336666237336561663537
          66663631353237386635613233623333633835393936303563316366373862366632636534653664
          3530376533633232610a373330353338373638636564393762373535313064643439656266313264
          6263
`,
  "included.yml": `- ${log("included {{ inventory_hostname }}")}\n`,
  "procedures.yml": `
- name: rolling
  hosts: web
  gather_facts: false
  serial: 1
  tasks:
    - ${log("first {{ inventory_hostname }}")}
    - ${log("second {{ inventory_hostname }}")}
- name: once
  hosts: web
  gather_facts: false
  tasks:
    - { include_tasks: included.yml, run_once: true }
- name: delegated
  hosts: unreachable
  gather_facts: false
  tasks:
    - ${log("delegated {{ inventory_hostname }}")}
      delegate_to: localhost
- name: failing
  hosts: web1
  gather_facts: false
  vars: { outcome: fine }
  tasks:
    - shell: echo attempt >> {{ root }}/attempts; test $(wc -l < {{ root }}/attempts) = 3
      register: attempt
      until: attempt.rc == 0
      retries: 2
      delay: 1
    - copy: { dest: "{{ root }}/twice", content: intermediate }
    - shell: cat {{ root }}/twice >> {{ root }}/log
    - copy: { dest: "{{ root }}/twice", content: final }
    - block:
        - command: "true"
      rescue:
        - set_fact: { outcome: rescued }
        - meta: end_host
    - ${log("{{ outcome }}")}
    - block:
        - command: "false"
        - ${log("skipped")}
      rescue:
        - ${log("rescue")}
        - fail: { msg: Failed again. }
      always:
        - ${log("always")}
`,
  "roles/base/tasks/main.yml": `- ${log("base")}\n`,
  "roles/one/meta/main.yml": "dependencies: [base]\n",
  "roles/two/meta/main.yml": "dependencies: [base]\n",
  "roles/two/handlers/main.yml": `- name: ended\n  ${log("handler")}\n`,
  "roles/two/tasks/main.yml": `
- copy: { dest: "{{ root }}/secret-in-role", content: "{{ token }}", mode: "0640" }
  notify: ended
- meta: end_role
- ${log("after the end")}
`,
  "roles/counted/tasks/main.yml": `- ${log("counted {{ label | default('plain') }}")}\n`,
  "circuit.yml": `
- hosts: web1
  gather_facts: false
  vars: { outcome: fine }
  roles:
    - { role: one, when: inventory_hostname == 'web1' }
    - two
  tasks:
    - copy: { dest: "{{ root }}/secret", content: "token={{ token }}", mode: "0640" }
    - { include_tasks: included.yml, tags: [never, extra] }
    - { set_fact: { outcome: never }, tags: never }
    - { copy: { dest: "{{ root }}/outcome", content: "{{ outcome }}" }, tags: [never, always] }
    - { stat: { path: "{{ root }}/missing" }, register: missing, failed_when: not missing.stat.exists, ignore_errors: true }
    - { stat: { path: "{{ root }}" }, register: present, changed_when: present.stat.exists }
    - { shell: "touch {{ root }}/changed", when: present is changed }
- hosts: web1
  gather_facts: false
  roles: [counted]
  tasks:
    - { include_role: { name: counted }, when: inventory_hostname == 'other' }
    - include_role: { name: counted, allow_duplicates: false }
    - import_role: { name: counted, allow_duplicates: false }
    - { include_role: { name: counted, allow_duplicates: false }, vars: { label: other } }
    - include_role: { name: counted }
`,
};
