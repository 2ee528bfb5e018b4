/** @module The known limits of step kinds, which their reference pages list. */

const replacementLimit =
  "If `path` changes, Conn3x fetches the new content before it deletes the old version. [Other engines differ](../engines.md#removals-and-adoption).";

/** Markdown paragraphs by the name of the step kind. */
export const kindLimits: Readonly<Record<string, readonly string[]>> = {
  absent: [
    "If an earlier change could create the path, the plan shows a removal `only if an earlier step makes that necessary`, even though the path does not exist yet.",
  ],
  acl: [
    "The plan does not list the files on which an adopted entry stays because it withholds a permission.",
    "Removing the entry narrows the mask again, but does not restore the permissions that were removed from other entries. The plan lists changes to other entries only for `path` itself.",
    "The `mode` of another step works like `chmod`, so it can activate permissions in existing entries. Use a mode such as `0640`, not `0600`, with an entry that grants read access.",
  ],
  archive: [
    replacementLimit,
    "The plan does not test the `url`.",
    "Put this step before a `directory` step with `recurse` for the same path. Otherwise, the extracted files get their owner only in the next apply, and a `mode` can make the two steps undo each other.",
    "If two steps deliver the same file, removing one of them deletes the file until the next apply.",
  ],
  authorized_key: [
    "The search for other accounts that a revoked key opens covers the accounts in `/etc/passwd` that have a home directory, and key files of up to 256 KiB that Conn3x can read safely.",
    "Keys are revoked in every `AuthorizedKeysFile` that `sshd -T` reports. Without root privileges, Conn3x checks only `authorized_keys` and `authorized_keys2`.",
    "Conn3x does not check `AuthorizedKeysCommand`, certificates, or key files that are configured only in a `Match Address`, `Match Host` or `Match LocalPort` block.",
    'A key file that all users share, such as `/etc/ssh/admin_keys`, is changed only by a step that names it in `path`. Without `path`, a key in that file makes `state = "absent"` fail, and causes a warning with `exclusive`.',
    "A step with `path` does not warn about an owner or mode that makes sshd ignore the key. A step without `path` does not revoke a key in that file.",
    "Move a key to another step in a single apply. If it stays in both steps at first, deleting it from the old step can remove it from the host until the next apply. This happens with plain OpenTofu or Terraform, and with `-engine` and a saved plan or a selection of steps.",
    'While the user\'s directory service is unreachable, or the home directory is an empty mount point, the user or the key appears not to exist. Removing the step then cannot revoke the key, and fails if the home directory is missing. To revoke a key reliably, set `state = "absent"` and keep the step, which reports the key as drift when it reappears.',
    'If Conn3x is killed during an update that has added a key, going back to the previous configuration does not revoke that key. Use `state = "absent"` or `exclusive`.',
  ],
  certificate: [
    '`on_remove = "delete"` deletes a generated key even if a service\'s configuration refers to it. The plan reports data loss even if another `certificate` step keeps the key.',
  ],
  compose: [
    "The host needs Compose 2.17 or later, which the [`docker`](../../../circuits/docker/README.md) module installs. It is tested with 2.26. With Podman, install the same program and start `podman.socket`. `podman-compose` is not supported.",
    "A service starts at boot only if it has a `restart` policy. With Podman, that policy must be `always`, and `podman-restart.service` must be enabled.",
    "A service may only exit if another service depends on it with `condition: service_completed_successfully`. It then runs once in every apply that changes a service. If a failed update has changed it, the restore also runs its previous version.",
    "Registries are not checked for newer images. Changes to the options of an existing network or volume are not detected.",
    "If an earlier step changes a mounted file, an `env_file` or a build context, add its `revision` to `triggers`. To recreate only one service, put the revision in a label of that service instead.",
    "Without `environment` and `secret_environment`, an existing `.env` is used and left unchanged. Variables of the login, such as `HOME` and `USER`, take precedence over `.env`. `compose.override.yaml` is ignored.",
    "The step fails if an untrusted user can modify the directory, `compose.yaml` or `.env`. It does not check the files that the project refers to, as with `env_file`, `include`, `extends` or `build`. A user who can modify those can gain the privileges of the engine.",
    "If the adoption of a project fails, the step restores `.env` and `compose.yaml`, or deletes them if they are new. It then starts the services that were running from their original files, such as `docker-compose.yml`, unless an untrusted user can modify those files. Variables that only the original shell had are not set.",
    "Restoring the previous services rebuilds their images. It does not undo changes to a build context or to the data in volumes.",
  ],
  container: [
    "The plan can warn about the anonymous volumes that an image declares only once the image is on the host.",
    "A change to `networks` connects and disconnects the existing container, which may change its automatically assigned host ports. It recreates the container only if that is a quadlet, if the network mode changes, or if it leaves the network on which `options` gives it a fixed address.",
  ],
  cron: ["The warning about a stopped or disabled cron service requires systemd or OpenRC."],
  directory: [
    "`recurse` and `purge` skip mount points, the entries in `keep`, and [the paths that other steps manage](../lifecycle.md#purging-and-recursing), including their backups. `recurse` also skips the contents of a subdirectory whose own step sets `recurse`, but not a file that a step such as `line` edits without `create`. It follows no symbolic links.",
    'With `recurse`, a file that changes loses its setuid and setgid bits, and never receives them: `mode = "2775"` sets the setgid bit only on directories. A new owner or group also clears the file\'s capabilities. The plan warns about these files, but detects capabilities only if `getcap` is installed.',
  ],
  download: [
    replacementLimit,
    "Without a checksum, the plan shows the adoption of an existing file as an update, because only the apply can compare it.",
    "A redirect from HTTPS to HTTP is refused. GNU wget still sends the request, but its response is discarded. BusyBox wget cannot prevent it, so an HTTPS download then requires `checksum`.",
  ],
  file: [
    "A step that ignores the drift of `mode` writes `secret_content` to an adopted file without restricting its mode.",
    "On BusyBox, the ACLs and extended attributes of an edited file are preserved only if the `acl` and `attr` packages are installed.",
    "With `source`, the file on the host is hashed whatever its size, so a user who can write to it can delay a plan with a huge sparse file.",
  ],
  filesystem: [
    "A new step can adopt, relabel or grow a file system of the configured type on another disk than you intended, and data without a UUID is overwritten by its type alone. A step also counts as new after its `when` was false, or after a rename that is not a move.",
  ],
  fragments: [
    "The step fails if an untrusted user can modify `directory` or a part in it. The owners of the assembled file and of its directory count as trusted.",
  ],
  git: [
    replacementLimit,
    "The step warns about a deleted branch, a moved tag and a changed default branch, but does not follow them.",
    "The plan does not test the `url` if `ref` is a commit.",
    "Edited files make the step fail during the apply, or already in the plan if no other host would change.",
    "Another owner than `owner` is drift, and fails the step unless the directory is empty. Change the owner manually, or use a `directory` step with `recurse`.",
  ],
  hosts_entry: [
    'Without `aliases`, the first apply leaves existing aliases at their current addresses. After that, the aliases on the lines of the name are moved and removed together with it. They stay if another step declares one of them as its `name`, or if the step is removed with `on_remove = "delete"`.',
  ],
  ini: [
    "A trailing backslash in a value is an error only in the standard files of systemd, Samba and Git, and a warning elsewhere.",
    "Sections with the same name count as one, except in the files of systemd-networkd and WireGuard.",
  ],
  known_host: [
    'With `state = "absent"`, a line with a wildcard that still matches the host causes no warning.',
    "If the file already had the host name before the first apply, removing the step leaves all keys for that name. The step does not check the other files that `UserKnownHostsFile` or `GlobalKnownHostsFile` lists.",
  ],
  limits: ["The warning about a later file that overrides a limit covers only lines for the same domain."],
  line: [
    "`regexp` must not match every possible line, and causes a warning if it does not match `line` itself. Changing both settings forces replacement if the new pattern does not match the previous line.",
  ],
  locale: ["Removing the step does not restore the previous default locale."],
  mount: [
    "A mounted tmpfs keeps its mode, owner and group until the next boot. Most file systems also keep an option of their own that you remove, such as `size` or `compress`. To turn one off at once, set its opposite, such as `compress=no`. Only the plan that changes these options reports this.",
    "The step cannot distinguish its own tmpfs from another one at the same path.",
    "Unmounting an `rbind` mount unmounts everything below it.",
    'After you change `path` to another name of the same directory, the mount counts as pre-existing, and removing the step keeps it unless you set `on_remove = "delete"`.',
    "The step does not verify network file systems, `x-systemd.*` dependencies, or that a source such as `/dev/loop0` will exist after a reboot.",
  ],
  mysql_grant: [
    "The step warns about a grant on the same database name with other escaping, such as `my_app` for `my\\_app`. It does not compare other matching patterns, such as `my%`, or grants at another level.",
    "If the account already has a grant in which `_` is a wildcard, the step warns about it, and manages it unless an escaped one also exists.",
  ],
  mysql_user: [
    "Conn3x sends a hash of the password only to MariaDB, and only if `plugin` is `mysql_native_password` or `ed25519` and the server's password validation accepts a hash. Otherwise, the plan warns that the server may log the plain text.",
    "A removal that locks the account adds 2,000,000,000 to its `MAX_CONNECTIONS_PER_HOUR` as a mark, so that a later step unlocks it. A step that creates the same name for another `host` drops it, unless it is the definer of a view, trigger, routine or event.",
  ],
  package: [
    'With `state = "latest"`, the step fails if it finds no upgrade and cannot download the list of a repository that offers the package. With apt, the failure of any other repository is only a warning.',
    'A package with `state = "absent"` is compared with the dependencies of a new package only with apt, and only within one circuit. If a later step installs it as a recommended package, the next apply removes it.',
    "A plan cannot list the dependencies of a `host_source` file that is not on the host yet. Set `hold = true` if a repository also offers the package.",
    "A `host_source` file is installed even with the same version if its path or `triggers` changes. If an earlier step replaces the file, add that step's `revision` to `triggers`.",
    "With `start_services = false`, packages still enable their services for the next boot, start their timers, and restart services that already run under systemd. The step uses a temporary `policy-rc.d` that affects no other process, and the host's own policy still applies.",
  ],
  package_upgrade: [
    "If an earlier step of the same run adds a repository, the next plan can list more upgrades.",
    "A version that another circuit or module pins is protected only by `hold = true`.",
    "Outdated services are not reported with OpenTofu, Terraform or a `fleet` block.",
  ],
  postgresql_grant: [
    "With `all_tables`, `all_sequences` or `all_functions`, a new object that lacks the privileges is drift.",
    "If a database-wide default grants more than a step for future objects, such as the built-in `EXECUTE` for `PUBLIC`, it is replaced with a default in each other existing schema.",
  ],
  postgresql_role: [
    "The step's own login can still lock itself out through a future `valid_until` or an unusual parameter in `settings`. The logins of other steps are not protected.",
    "A removal that ends the login leaves open sessions running. The role's comment records the removal, so that a later step restores the login. A role that still owns objects cannot be dropped.",
  ],
  python_environment: [
    "If `path` changes, the old environment is deleted first, unless you set `create_before_destroy = true` in the step's `lifecycle` block.",
    "A package that was replaced on the host by another build of the same version is not detected.",
    "The plan shows the adoption of an existing environment as an update, because only the apply can compare it.",
    "Another owner than `owner` is drift, and fails the step as it does for [`git`](git.md#limits).",
    "A `requirements_file` in a shared directory such as `/tmp` must refer to projects and wheels by absolute paths.",
  ],
  repository: ["Only with apt does a plan detect that the vendor has changed the signing key."],
  selinux: ["The labels of existing files are mostly not checked."],
  service: [
    "`enabled` follows `systemctl is-enabled`. It misses a vendor link in `/lib/systemd/system/*.wants`, which starts a disabled unit at boot, and a deleted `.wants` link of a unit that still has an `Alias` link.",
    "With `user_scope`, lingering stays enabled until a `user` step deletes the account. Without `pam_systemd`, Conn3x also adds [a drop-in](../formats.md#files-on-hosts). An image cannot have such steps. The same holds for `systemd_unit` and `timer`.",
    "If the password of the user in `user_scope` has expired or must be changed, PAM can refuse to start that user's manager, also at boot. Do not set `password_max_days` or `force_password_change` for such an account.",
    "The user in `user_scope` controls the state that Conn3x reads, and can make the step fail. That failure stops a run like any other, so that a broken service ends a rollout.",
  ],
  ssh_config_option: [
    "The warning about an overriding line does not cover conditional `Match` blocks, deeply nested `Include` lines or wildcards in directory names. A user's file is not compared with the system-wide file.",
  ],
  sshd: [
    "A step whose `match` selects particular users or addresses is not checked for overrides.",
    "Removing the step keeps the `Include` line and the drop-in directory if Conn3x had to add them.",
    "The plan fails if an earlier line or a `Match` block for every connection, such as `Match all`, overrides one of the `settings`. A block for particular users or addresses counts as an intended exception.",
    "sshd combines all lines for `AllowUsers`, `AllowGroups`, `Port` and `ListenAddress`, so every plan warns about a line in another file that adds values to one of them.",
  ],
  sudoers: [
    "A removal revokes a command with all its tags. If the rule overrode an earlier one with `PASSWD` or `NOEXEC`, or with a negation inside an alias, the earlier rule applies again.",
    "The warning about a later file that overrides a rule requires `cvtsudoers`, which sudo-rs lacks. It does not cover rules for particular hosts, most wildcards, or a rule for one member of a declared group.",
  ],
  sysctl: [
    "With `ignore_missing = true`, a parameter that has disappeared is not drift. If a run loads its module again, the next run sets the value.",
  ],
  tree: [
    "If two steps deliver the same file, removing one of them deletes the file until the next apply.",
    "The plan lists a file as deleted even if it stays because another step declares it.",
    "A name must not contain a line break, or a decomposed accented letter as macOS may write it, because OpenTofu would compose it. Rename or exclude such a file.",
  ],
  user: [
    "The warning about a kept account does not consider sudo rules that name the user, SSH certificates, or key files other than `~/.ssh/authorized_keys`.",
    "Conn3x sets the ageing fields in `/etc/shadow`, and the login program enforces them. BusyBox's `login` and Dropbear ignore them, and OpenSSH without PAM checks them only for password logins.",
    "While a password is expired, PAM also refuses the user's cron jobs and SSH commands without a terminal.",
    "`end_processes` ends every process with the user's UID, including those in containers. It ends none if Conn3x runs in a chroot.",
    "`end_processes` can miss a process that constantly changes its ID and also signals the user's other processes.",
    "`end_processes` does not stop a service that restarts its processes. The deletion can then fail, and the account stays expired.",
    "The plan does not predict the UID and GID that the host assigns to a new account. A later step that declares the same ID fails, so put the steps with explicit IDs first.",
    "The plan warns about the running processes of a user that it deletes, even if the same run stops their service first.",
    "If an update with `append` is interrupted after it has added a group, going back to the previous configuration does not revoke the membership. Set a complete list of `groups`.",
    'A new step with `state = "absent"` and `remove_home` deletes the home directory even if other steps declare paths in it. The plan reports the data loss.',
    "The shadow utilities, such as `useradd`, do not preserve the ACLs and extended attributes of the account files.",
    "To let the user change the password, set `force_password_change` or list `password_hash` in `drift.ignore`. An account that already exists then keeps its password.",
    "A new home gets mode `0700` for an existing account, and in a directory that another user can modify. If an earlier step has created the home only as a parent directory, the user becomes its owner, and its mode and contents stay.",
    "`move_home` fails if another account uses the directory, or if an untrusted user can replace the old or the new path. With `usermod`, it also fails if the directory contains a mount point. Without it, as on Alpine, both paths must be on the same file system.",
  ],
};
