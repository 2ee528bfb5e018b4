import { hcl, shell, type Topic } from "../explanation.ts";

export const safety: Topic = {
  title: "Safety checks",
  explanations: [
    {
      codes: ["login-lockout", "unconfirmed-change"],
      title: "A change to SSH access was not confirmed",
      cause: [
        "Changes to sshd or the firewall can lock you out, so Conn3x starts a rollback timer on the host and confirms the change with a second login. If that login fails, Conn3x rolls the change back. If the original connection is also lost, the host rolls it back when the timer expires, which takes at least twice `connect_timeout`.",
        "If another run reads the host before the rollback timer expires, it warns about an unconfirmed change. In that case, wait a minute and plan again.",
      ],
      fix: [
        "The error shows why the second login failed and whether the rollback succeeded. Make sure that the new settings still allow Conn3x's user, authentication method and port. For example, authorize a key before you disable passwords, and allow the SSH port before you enable a firewall. To check that the host is reachable again, run:",
      ],
      example: shell("conn3x run -limit=web1 -- true"),
    },
    {
      codes: ["login-access-removed"],
      title: "A change removes access for the current login",
      cause: [
        "The plan changes something that Conn3x's own login depends on, such as the user account, its authorized key, its sudo rule, the SSH service or a firewall rule. Later runs may be unable to log in or to escalate privileges. This warning does not stop the apply, and you should not rely on an automatic rollback.",
      ],
      fix: [
        "To change the login safely, apply twice. First create the new user or key. Then switch the `ssh` block to it, test the login, and only afterwards remove the old access:",
      ],
      example: shell("conn3x run -- id"),
      guide: "security.md",
    },
    {
      codes: ["unsafe-path", "unsafe-file-overwrite"],
      title: "Another user can modify the path",
      cause: [
        "A user other than root and the effective user can write to a directory in the path, or owns one of its parents. That user could replace an entry at any time, for example with a link to `/etc/shadow`, and so redirect a privileged read or write. To prevent this, Conn3x works through open file descriptors instead of paths. It refuses operations that cannot be protected in this way:",
        "- Conn3x does not follow a symbolic link that another user owns or can replace. Use the link's target as the path, or let root own the link and its directory. A link at the end of a path also requires `follow = true`.",
        "- Conn3x does not read or write a file that has multiple hard links if another user can modify its directory. Remove the file.",
        "- Conn3x refuses `unsafe_write` on a path that another user can modify. Remove that setting, so that the file is replaced atomically.",
        "- Conn3x refuses a `line` step for a file whose owner differs from the directory's owner. Change the owner or move the file. Other steps compare such a file by its hash, and show its content only if it is world-readable.",
        "- Conn3x does not follow a path that passes through the directories of two different unprivileged users.",
        "Steps that run or install files, such as `git` and `python_environment`, refuse any path that an unprivileged user can modify, unless they run as that user.",
      ],
      fix: [
        "- If a Git checkout or Python environment is in an application user's home directory, set `owner` to that user. If the checkout or environment already exists, run `chown -R` on it first.",
        "- If a root-owned Python environment installs requirements from another user's Git checkout, set the same `owner` on both steps, or make root the owner of the checkout. Installing from a root-owned checkout is always allowed.",
        "- If the `url` of a `git` step is a repository in a user's home directory, set `owner` to that user, or access the repository over SSH.",
        "- If a commit changes files in a subdirectory that belongs to another user, such as `storage`, stop tracking those files and create the subdirectory with a `directory` step. To deploy that commit, temporarily change the owner of the subdirectory to the owner of the checkout.",
        '- If a checkout contains another user\'s subdirectory, `local_changes = "discard"` cannot revert local edits. Revert them manually with `git checkout -- FILE`.',
        "- If the write access is not needed, check that the files have not been tampered with. Then remove the access with `chown`, `chmod go-w` or `setfacl -b`.",
        "To see who can write to each part of a path, run these commands on the host:",
      ],
      example: shell("namei -l /srv/shop/current", "getfacl /srv/shop"),
      guide: "security.md",
    },
    {
      codes: ["untrusted-path-owner"],
      title: "A path in a shared directory belongs to another user",
      cause: [
        "The path or one of its parents belongs to another user and is in a world-writable directory such as `/tmp`. Any user could have created it in advance to control its content and permissions.",
      ],
      fix: [
        "Use a directory that other users cannot write to, or inspect the existing entry and delete it. If that user is the intended owner and the step has an `owner` setting, name the user there:",
      ],
      example: hcl(`step "cache" {
  directory {
    path  = "/var/tmp/shop"
    owner = "shop"
  }
}`),
    },
    {
      codes: ["data-will-be-deleted"],
      title: "The plan deletes data",
      cause: [
        'The plan deletes an object that can contain data, such as a database, a file system or a directory. This happens if a step requests the deletion, for example with `state = "absent"`, or if a step that was last applied with `on_remove = "delete"` is removed, replaced or destroyed. A `when` condition that becomes false also removes the step. The plan does not check whether the object is empty.',
      ],
      fix: [
        'If the deletion is intended, back up the data first. If you only renamed the step, add a `moved` block. To stop managing the object without deleting it, restore the step, apply it with `on_remove = "keep"`, and then remove it. To make plans fail instead of destroying the object, add this block to the step:',
      ],
      example: hcl(`lifecycle {
  prevent_destroy = true
}`),
      guide: "concepts/plans.md",
    },
    {
      codes: ["declared-object-deletion", "declared-object-may-be-deleted"],
      title: "A removed step would delete an object that another step declares",
      cause: [
        "When you run OpenTofu or Terraform directly, the provider handles one instance at a time and cannot hand an object over to another step. Removing the old step would delete the object. The plan fails if the object contains data, and otherwise warns that it may be missing until the next apply.",
      ],
      fix: [
        'Use `conn3x apply`, which keeps such objects, or apply the old step with `on_remove = "keep"` before you remove it. If you renamed the step, record that in the circuit:',
      ],
      example: hcl(`moved {
  from = step.data
  to   = step.uploads
}`),
      guide: "guides/opentofu.md",
    },
    {
      codes: ["device-identity-mismatch"],
      title: "A device is not the one recorded in the state",
      cause: [
        "The `filesystem`, `swap`, `lvm` and `mount` steps record the UUIDs of their devices and volumes, because a name such as `/dev/sdb` can refer to another disk after a reboot. The configured device now has a different UUID, or the recorded UUID is on another device. No disk was changed.",
      ],
      fix: [
        "- If the disk has a new name, update `device`, `path`, `devices` or `source`. Names in `/dev/disk/by-id` are stable. For `filesystem` and `swap`, the new name forces replacement. If the replacement would delete the old file system or swap area, the error persists until you also run `conn3x state rm`.",
        "- If you replaced or formatted the disk on purpose, run `conn3x state rm`. The next apply adopts or formats the new disk, so first remove any `overwrite` setting that you no longer need.",
        "- If you are removing the step, run `conn3x state rm` and delete the step from the configuration.",
        "List the devices with their UUIDs, find the address of the instance, and remove it from the state if necessary:",
      ],
      example: shell("conn3x run -limit=db1 -- lsblk -fp", "conn3x state list", "conn3x state rm ADDRESS"),
      notes: [
        "If you run OpenTofu directly, use `tofu state rm`. Removing an instance from the state does not edit `/etc/fstab`. If a `swap` or `mount` step no longer uses the old device name, delete the old line manually.",
        "While a disk is detached, the state keeps its UUIDs, and `filesystem`, `swap` and `lvm` report `device_missing` as drift. `conn3x destroy` then removes the step and its `/etc/fstab` entry, and the data stays on the disk. If an earlier step recreates the missing file system of a `mount` step, run `conn3x state rm` for the `mount` step. Do the same for an `lvm` step without `devices` if its volume group is recreated.",
        "A blank disk is formatted again if the recorded UUID is not on any other device. The `swap` and `mount` steps do not record a UUID for regular files, zram devices, or paths in `/dev/mapper` and `/dev/disk/by-*` (except `by-path`). A `mount` step with the `noauto` option does not record one either.",
      ],
    },
    {
      codes: ["mount-source-not-found", "filesystem-type-mismatch"],
      title: "A file system could not be mounted at boot",
      cause: [
        "If a local file system in `/etc/fstab` cannot be mounted, systemd boots into emergency mode without sshd. A `mount` step therefore fails, and leaves `/etc/fstab` unchanged, if the source is missing, has a different type, or cannot be mounted with the configured options.",
        "The step checks the `/etc/fstab` entry even if `mounted = false`. In that case, it mounts the file system in a private mount namespace, read-only if possible.",
      ],
      fix: [
        "Correct `source`, `type` or `options`. If the host may boot without the mount, add the option `nofail` or `noauto` and set `mounted = false`. A missing source is then only a warning. To list the devices and their types, run:",
      ],
      example: shell("conn3x run -limit=db1 -- lsblk -fp"),
      notes: [
        "Every refresh checks the source, type and mount point of the existing entry. A problem appears in the plan as `boot_error`.",
      ],
    },
    {
      codes: ["untrusted-command", "untrusted-option", "untrusted-read"],
      title: "The operation is not allowed with -untrusted",
      cause: [
        "`-untrusted` is for configurations that you have not reviewed, such as pull requests. It refuses commands that change hosts or the state, and steps or data sources that would run scripts on a host or read arbitrary files from it during the plan. It also refuses `-ask-become-pass`, because the checkout could send the password to any server.",
      ],
      fix: [
        "Do not remove `-untrusted` from a CI job that runs unreviewed changes. Run only the checks that do not connect to hosts. After you have reviewed the change, you can plan without `-untrusted`:",
      ],
      example: shell("conn3x -chdir=pr validate -untrusted", "conn3x -chdir=pr lint -untrusted"),
      guide: "guides/pull-requests.md",
    },
    {
      codes: ["untrusted-remote-backend", "untrusted-state-in-checkout"],
      title: "An untrusted checkout cannot supply the state",
      cause: [
        "With `-untrusted`, Conn3x does not use a remote backend, because the checkout could point it at a server that collects your credentials. It also refuses a state or journal inside the checkout, because the author of the change could have committed it.",
      ],
      fix: [
        "Read the state from a trusted checkout, save it outside the untrusted one, and pass it with `-state`:",
      ],
      example: shell(
        "conn3x -chdir=base init",
        "conn3x -chdir=base state pull >state.json",
        'conn3x -chdir=pr plan -untrusted -state="$PWD/state.json"',
      ),
      guide: "guides/pull-requests.md",
    },
    {
      codes: ["untrusted-path", "untrusted-state-path"],
      title: "A local path leads outside the checkout",
      cause: [
        "A path on the machine that runs Conn3x leads out of the permitted directory, usually through a symbolic link in the checkout. A committed link could otherwise make Conn3x read or overwrite your other files.",
      ],
      fix: [
        "Check where the path leads. If the target is the file that you intended, pass its real path on the command line:",
      ],
      example: shell("realpath terraform.tfstate", "conn3x state list -state=/srv/states/shop.tfstate"),
      guide: "guides/pull-requests.md",
    },
    {
      codes: ["plugins-not-allowed"],
      title: "Plug-ins are not allowed to run",
      cause: [
        "The configuration uses plug-ins, which run code on your machine with your privileges. Conn3x only loads them with your permission, and never with `-no-exec` or `-untrusted`.",
      ],
      fix: ["Review the plug-ins that `conn3x.json` lists. If you trust them, allow them:"],
      example: shell("CONN3X_PLUGINS=allow conn3x plan"),
    },
  ],
};
