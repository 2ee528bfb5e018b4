/** The named differences between Ansible's modules and their translations, each with the explanation for the report. */
export const moduleDifferences = {
  "assembled-parts":
    "Hidden files and backup files are not assembled. A part that changes in an apply is assembled in the next one, unless you add triggers.",
  "backup-name": "Backups are named PATH.YYYY-MM-DDTHHMMSSZ-RANDOM~.",
  "check-once":
    "The step checks its condition in the first apply and when its settings change. Add triggers to check it after other changes.",
  "complete-list":
    "The step describes the complete object, whereas Ansible compares or adds only the listed parts.",
  "connection-check":
    "The task needs no step, because every plan connects to the host, and a reboot step waits for it.",
  "copied-directory":
    "Without mode, new files are executable if their source is, and a file that you delete from the source is removed from the host.",
  "extracted-files":
    "Extracted files do not get the owners from the archive, or setuid bits, and only their owner can write to them.",
  "first-apply-repeats": "Conn3x has no record of Ansible's work, so the first apply repeats it once.",
  "ignored-parameter":
    "A parameter such as a delay or a timeout was left out. It does not affect the resulting state of the host.",
  "key-file-group":
    "A new authorized keys file and its directory do not get the primary group of the user. Their modes give the group no access.",
  "key-format":
    "The key is stored as a binary .gpg file if its URL ends in .gpg, and otherwise as an armored .asc file. Correct the extension if apt rejects the key.",
  "line-ending-match":
    "A pattern from a variable ends in \\s or \\n. Ansible also matches it against the line ending, and Conn3x does not.",
  "manual-selection": "The alternative is selected manually even if automatic mode already points to it.",
  "missing-object":
    "The read does not fail if the file or key is missing. A step that uses the missing value fails instead.",
  "no-password":
    'A new account without a password gets "*" in /etc/shadow instead of "!". Neither allows a login with a password.',
  "other-host-keys":
    "Other keys of the same host are removed, whereas Ansible keeps the keys of other types.",
  "package-lists":
    "The task needs no step, because package steps update the package lists when they are outdated.",
  "parent-directories":
    "Missing parent directories are created with mode 0755, whereas Ansible gives them the mode, owner and group of the task.",
  "partial-facts": "The facts have only the commonly used attributes.",
  "ppa-tool":
    "The step runs add-apt-repository from the package software-properties-common, which chooses the names of the files.",
  "reboot-handler": "The host reboots after a change, and also in the first apply, unless you pass -adopt.",
  "reboot-once": "The host reboots in the first apply that reaches the step, and not in every run.",
  "relabelled-files":
    "Existing files are relabelled when the rule changes, whereas Ansible only stores the rule.",
  "reload-stopped": "A reload leaves a stopped service stopped, whereas Ansible starts it.",
  "replaced-match":
    "If several lines match, the last one is replaced, or all of them if the pattern does not match the new line. Ansible replaces one line in each run.",
  "socket-login":
    "On MariaDB, the system user of the same name can still log in through the socket without the password, whereas Ansible turns that off. To do so, put the password in ~/.my.cnf, and run ALTER USER … IDENTIFIED BY … once.",
  "source-file":
    "The step manages the source in one file. Ansible also finds it in other files, and deletes a file that becomes empty.",
  "text-layout": "The setting is the same, but the text of the file can differ.",
  "touch-once": "The file is created if it is missing, but its times are not updated in every run.",
  "zone-link":
    "A new /etc/localtime is a link with an absolute target. Ansible leaves a relative link, or a copy on a host without systemd. The time zone is the same.",
} as const;
