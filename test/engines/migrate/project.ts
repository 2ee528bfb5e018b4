/** A project that uses each construct of the translator. Its tasks write files below the directory in the variable `root`. */
export const project: Readonly<Record<string, string>> = {
  "inventory/hosts": "[web]\nweb1 ansible_connection=local\n",
  "inventory/group_vars/web.yml": `
from_inventory: inventory
from_play: inventory
flag: yes
release: 9.10p1
paths: { bare: a, top: /a, slash: a//b/, double: /a//b }
zones: { west: 1, east: 2 }
needs_role: "{{ app_name }}!"
`,
  "site.yml": `
- hosts: web
  vars:
    from_play: play
    nested: [[[a, b]]]
  roles:
    - role: app
      from_parameter: parameter
  tasks:
    - name: Late
      copy: { dest: "{{ root }}/late", content: "{{ app_name }} {{ needs_role }}" }
      notify: first
    # HCL's flatten removes more levels than these keywords (ansible#46343).
    - copy: { dest: "{{ root }}/items-{{ at }}", content: "={{ item }}" }
      with_items: "{{ nested }}"
      loop_control: { index_var: at }
    - copy: { dest: "{{ root }}/indexed-{{ item.0 }}", content: "={{ item.1 }}" }
      with_indexed_items: "{{ nested }}"
    - copy: { dest: "{{ root }}/together", content: "={{ item }}" }
      with_together: [[a], [[b, c]]]
      notify: [twin, twins]
  # The first handler of the last group wins (ansible#16876).
  handlers:
    - block:
        - { name: twin, shell: "touch {{ root }}/twin-1" }
    - { name: twin, shell: "touch {{ root }}/twin-2" }
    - { name: twin, shell: "touch {{ root }}/twin-3" }
    - { name: listening twin, listen: twins, shell: "touch {{ root }}/twin-4" }
    - { name: listening twin, listen: twins, shell: "touch {{ root }}/twin-5" }
`,
  "roles/base/tasks/main.yml": `
- file: path={{ root }}/base state=directory mode=0750
- shell: echo once >> {{ root }}/guarded creates={{ root }}/marker
- copy: { dest: "{{ root }}/marker", content: done }
- set_fact: { from_base: "{{ ansible_system | lower }}" }
`,
  "roles/app/meta/main.yml": "dependencies: [base]\n",
  "roles/app/defaults/main.yml": `
app_name: shop
from_inventory: default
from_play: default
from_parameter: default
derived: "{{ app_name }}-{{ from_play }}"
flag: "no"
zones: {}
entries:
  - { name: b, mode: "0600" }
  - { name: a }
  - { name: c, state: absent }
words: [zulu, alpha]
`,
  "roles/app/vars/Linux.yml": "from_file: linux {{ app_name }}\n",
  "roles/app/vars/other.yml": "from_file: other\n",
  "roles/app/templates/zones.j2":
    "{% for name, id in zones.items() %}{{ name }}={{ id }}\n{% endfor %}{{ missing | default('unset') }}\n",
  "roles/app/handlers/main.yml": `
- name: first
  shell: touch {{ root }}/first
  notify: second
- name: second
  shell: touch {{ root }}/second
- name: listener
  listen: topic
  file: { path: "{{ root }}/listener", state: directory }
- name: unused
  shell: touch {{ root }}/unused
`,
  "roles/app/tasks/each.yml": `- copy: { dest: "{{ root }}/each-{{ word }}", content: "{{ word | upper }}" }\n`,
  "roles/app/tasks/main.yml": `
- include_vars: "{{ item }}"
  with_first_found: ["{{ ansible_distribution }}-none.yml", "{{ ansible_system }}.yml", other.yml]
- set_fact: { chosen: fallback }
  when: chosen is not defined
- set_fact: { chosen: "{{ chosen }}+" }
  when: flag | bool
- set_fact: { names: "{{ names | default([]) + [item.name] }}" }
  loop: "{{ entries }}"
- name: Precedence
  copy:
    dest: "{{ root }}/precedence"
    content: "{{ from_inventory }} {{ from_play }} {{ from_parameter }} {{ derived }} {{ from_file }} {{ from_base }} {{ chosen }} {{ flag }} {{ names }}"
  register: written
  notify: [first, topic]
- name: After a change
  shell: touch {{ root }}/changed
  when: written is changed
- meta: flush_handlers
- stat: { path: "{{ root }}/second" }
  register: second
- copy: { dest: "{{ root }}/flushed", content: "exists: {{ second.stat.exists }}" }
- template: { src: zones.j2, dest: "{{ root }}/zones" }
- copy: { dest: "{{ root }}/entry-{{ item.name }}", content: "x", mode: "{{ item.mode | default(omit) }}" }
  with_items: "{{ entries }}"
  when: item.state | default('present') == 'present'
- lineinfile: { path: "{{ root }}/ordered", line: "{{ item }}", create: true }
  loop: [zulu, alpha]
- include_tasks: each.yml
  loop: "{{ words }}"
  loop_control: { loop_var: word }
- command: echo {{ item }}
  loop: "{{ words }}"
  changed_when: false
  register: echoes
- set_fact: { pairs: "{{ pairs | default([]) + [item.item ~ '=' ~ item.stdout] }}" }
  with_items: ["{{ echoes.results }}"]
- copy: { dest: "{{ root }}/pairs", content: "{{ pairs | join(',') }}" }
- copy: { dest: "{{ root }}/echo-{{ item.item }}", content: "{{ item.stdout }}" }
  with_items: ["{{ echoes.results }}"]
- shell: echo one; echo two; exit 3
  register: probe
  changed_when: false
  failed_when: probe.rc not in [0, 3]
- block:
    - copy: { dest: "{{ root }}/probe", content: "{{ probe.stdout_lines[1] }} {{ probe.rc }}", mode: "0644" }
    - file: { path: "{{ root }}/skipped", state: directory }
      when: probe.rc == 0
  when: app_name == 'shop'
- copy:
    dest: "{{ root }}/functions"
    content: >-
      {{ release is version('9.2', '>=') }} {{ release is version('9.10', '<') }} {{ release is version('10.0', 'ge') }}
      {{ '9' is version('9.0', '>=') }} {{ 'west' not in zones.keys() }} {{ '/a/.b' | dirname }} {{ '/a/.b' | basename }}
      {{ paths.bare | dirname }},{{ paths.top | dirname }},{{ paths.slash | dirname }},{{ paths.double | dirname }}
      {{ paths.bare | basename }},{{ paths.slash | basename }},{{ (paths.missing if release == '1' else entries) | length }}
- file: { path: "{{ root }}/twice", state: directory, mode: "0755" }
- file: { path: "{{ root }}/twice", mode: "0700" }
`,
};
