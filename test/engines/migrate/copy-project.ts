/** @module A project that copies directories and extracts an archive into destinations that partly exist. */

export const copyProject = {
  hosts: "one ansible_connection=local\n",
  "files/plain/key": "new\n",
  "files/plain/sub/a": "a\n",
  "files/plain/fresh/b": "b\n",
  "files/modes/data": "data\n",
  "files/modes/tool": "tool\n",
  "site.yml": `
- hosts: all
  gather_facts: false
  tasks:
    - copy: { src: links/, dest: "{{ root }}/link" }
    - copy: { src: plain/, dest: "{{ root }}/kept", owner: daemon, directory_mode: "0750" }
    - copy: { src: modes, dest: "{{ root }}/a/b", mode: preserve, group: daemon, directory_mode: "0710" }
    - copy: { src: modes/data, dest: "{{ root }}/c/d/", mode: preserve, owner: daemon }
    - unarchive: { src: app.tar, dest: "{{ root }}/app", owner: daemon }
`,
};

/** Adds the links, modes and archive of the project. It runs in the directory `files`. */
export const prepareCopySources = `mkdir links && ln -s ../plain/sub links/directory
chmod 640 modes/data && chmod 750 modes/tool && tar -C plain -cf app.tar .`;

/** Creates the objects that exist before the playbook runs. */
export const prepareCopyDestination = `mkdir -p target kept/sub app/sub app/other && ln -s target link
echo old >kept/key && chmod 600 kept/key && chmod 700 kept/sub`;
