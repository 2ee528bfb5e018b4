# This task needs no Python on the host.
- name: Write the marker
  raw: echo {{ text | quote }} >{{ path | quote }}
