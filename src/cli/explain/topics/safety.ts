import { type ExplanationTopic, hcl, shell } from "../explanation.ts";

export const safety: ExplanationTopic = {
  title: "Safety checks",
  explanations: [
    {
      codes: ["login-lockout", "unconfirmed-change"],
      title: "A change to SSH access was not confirmed",
      cause: [
        "Changes to sshd, authorized keys, sudo rules, the login user, the network or the firewall can lock you out. Conn3x therefore starts a rollback timer on the host, and then tests the change with a second login. If that login fails, Conn3x rolls the change back. If the original connection is also lost, the host rolls the change back when the timer expires. The timer runs for at least twice the `connect_timeout`, or for `rollback_timeout` after a change to the files of the network or the firewall.",
        "If another run reads the host before the rollback timer expires, that run shows a warning about an unconfirmed change. Wait a minute and plan again.",
      ],
      fix: [
        "The error shows why the second login failed and whether the rollback succeeded. Make sure that the new settings still allow Conn3x's user, authentication method and port. For example, authorize a key before you disable passwords, and allow the SSH port before you enable a firewall. To check that the host is reachable again, run:",
      ],
      example: shell("conn3x run -limit=web1 -- true"),
    },
    {
      codes: ["handler-not-repeatable"],
      title: "A network or firewall handler cannot be rolled back",
      cause: [
        "If a change to the network or the firewall locks Conn3x out, the host restores the files and repeats their handler by itself. It cannot repeat a handler that runs on another host, and Conn3x does not leave a handler's secrets or standard input on it.",
      ],
      fix: [
        "Load the files with a handler that has neither `run_on` nor secrets. If a handler cannot cut the connection, such as one that sends a notification, set `rollback_timeout = 0` in its `command` or `service` block.",
      ],
      example: hcl('command {\n  run              = "notify-team"\n  rollback_timeout = 0\n}'),
      guide: "guides/network-changes.md",
    },
    {
      codes: ["login-access-removed"],
      title: "A change may lock Conn3x out of the host",
      cause: [
        "The plan changes an object that Conn3x needs in order to log in, such as the user account, its authorized key, its sudo rule, the SSH service or a firewall rule. Later runs may be unable to log in or to escalate privileges. This warning does not stop the apply. If a new login fails after a change to a file, an account or the firewall, Conn3x rolls the change back and the step fails. A stopped service or a removed package is not restored.",
      ],
      fix: [
        "Switch to the new credentials in two stages. In the first apply, create the new user or key. Then update the `ssh` block to use the new login, and test it. Remove the old user or key in the second apply. To test the login, run:",
      ],
      example: shell("conn3x run -- id"),
      guide: "security.md",
    },
    {
      codes: ["guarded-file-rejected", "access-not-verified"],
      title: "A change to a protected file is invalid or cannot be verified",
      cause: [
        "Logins and the boot depend on files such as `sshd_config`, the sudoers files and `/etc/fstab`. Conn3x checks every change to these files with the program that owns them, whichever kind of step makes the change. If that program rejects the result, the plan fails or the apply restores the previous file.",
        "Some changes can only be tested by a real login or a reboot, for example changes to PAM, or to a network file that notifies no handler. The plan then shows a warning. It also shows this warning if it cannot rehearse the change, for example because it has no root privileges.",
      ],
      fix: [
        "For an invalid file, correct the line that the error quotes. The file must be valid after every step, so make changes that depend on each other in one step. For a change that cannot be verified, make sure that you have console access, and apply it to one host first:",
      ],
      example: shell("conn3x apply -limit=web1"),
      guide: "guides/network-changes.md",
    },
    {
      codes: ["secret-exposed"],
      title: "Other users of the host can read a secret",
      cause: [
        "A setting has a sensitive value, and the step would put it where every user of the host can read it, such as a file with mode 0644 or the text of a systemd unit. If the host already has the value, every plan shows a warning instead.",
      ],
      fix: [
        "Set `mode` on a step that writes a whole file. Before an edit such as `ini`, restrict the file with a `permissions` step. For any other setting, write the secret to a private file and refer to that file. If the value is not secret, wrap it in `nonsensitive()`.",
      ],
      example: hcl(
        'step "private" {\n  permissions {\n    path = "/etc/shop.ini"\n    mode = "o-rwx"\n  }\n}',
      ),
      guide: "guides/secrets.md",
    },
    {
      codes: ["unsafe-path", "unsafe-file-overwrite"],
      title: "Another user can modify the path",
      cause: [
        "An untrusted user can modify the path, one of its parents or a link on the way. That user could gain the privileges of root or the login, for example by replacing a file with a link to `/etc/shadow`. Most steps work on such a path, but Conn3x refuses:",
        "- A symbolic link that leads out of its directory and out of that user's own directories.",
        "- To read, give away or open up an object of root or the login that the user cannot read, but may have moved to the path.",
        "- A hard link to someone else's file, and `unsafe_write`.",
        "- To pass the path to a program that runs as root or the login, such as Git, pip, `mount` or a `validate` command.",
        "- That user's object in a world-writable directory such as `/tmp`, unless the step names the user as its owner.",
      ],
      fix: [
        "- If the files are meant to belong to that user, set the step's `owner`. Git, pip and `validate` then run as that user.",
        "- If the path contains a link, use the link's target as the path.",
        "- If the user does not need write access, check that the files have not been tampered with. Then revoke the access with `chown`, `chmod go-w` or `setfacl -b`.",
        "- If you accept that the user could then act as root or the login, set `trusted_users` or `trusted_groups` in the step or its circuit.",
        "To see who can write to each part of a path, run these commands on the host:",
      ],
      example: shell("namei -l /srv/shop/current", "getfacl /srv/shop"),
      guide: "security.md",
    },
    {
      codes: ["removal-weakens-host"],
      title: "A removal makes a host less secure",
      cause: [
        "The plan removes a protection from a host, such as a firewall rule that blocks traffic, a restrictive sshd setting or automatic security updates. This happens if you remove the host, a step or a module, if a `when` condition becomes false, or if you run `conn3x destroy`.",
      ],
      fix: [
        'If you removed a step and want to keep its setting, restore the step, apply it with `on_remove = "keep"`, and then remove it again.',
        "If you removed a host that keeps running, add this setting to the circuit to leave the host as it is:",
      ],
      example: hcl('on_host_removed = "forget"'),
      guide: "guides/replace-hosts.md",
    },
    {
      codes: ["account-keeps-access"],
      title: "A removed step leaves an account that can log in",
      cause: [
        "A removal does not lock an adopted account or the account that Conn3x itself uses. A destroy and the removal of a host lock no account at all. The account named in the warning can therefore still log in or use sudo.",
      ],
      fix: [
        'To keep the account without this warning, apply its step with `on_remove = "keep"` before you remove it.',
        "To end the user's sessions and delete the account in one apply, remove the steps for the user's keys and sudo rules, and keep this step until every host has applied it:",
      ],
      example: hcl(`step "bob" {
  user {
    name          = "bob"
    state         = "absent"
    end_processes = true
  }
}`),
      guide: "guides/offboarding.md",
    },
    {
      codes: ["access-removal-ambiguous"],
      title: "The provider cannot determine whether to revoke access",
      cause: [
        "Removing a step revokes its access, whereas removing a host keeps it. OpenTofu and Terraform do not report the cause of a destroy, so the provider infers it from the hosts that the circuits list and from the other instances of the plan. That is impossible if the hosts come from resources or modules, and the engine plans nothing else on the host. The provider waits for such an instance until the engine has been silent for a minute.",
      ],
      fix: [
        'Use `conn3x apply -engine=tofu` (or `-engine=terraform`), which reads the cause from the configuration. Alternatively, restore the step and its host, and apply `when = false` to revoke the access or `on_remove = "keep"` to keep it.',
        "If machines come and go regularly, let their circuit forget them:",
      ],
      example: hcl(`on_host_removed = "forget"`),
      guide: "reference/lifecycle.md",
    },
    {
      codes: ["data-will-be-deleted"],
      title: "The plan deletes data",
      cause: [
        "The plan deletes an object that can contain data, such as a database, a file system or a directory. Conn3x shows this warning even if the object is empty. An object is deleted in the following cases:",
        '- A step requests the deletion, for example with `state = "absent"`.',
        '- A step that was last applied with `on_remove = "delete"` is removed, replaced or destroyed. A step also counts as removed if its `when` condition becomes false.',
      ],
      fix: [
        'If the deletion is intended, back up the data first. If you only renamed the step, add a `moved` block. To stop managing the object without deleting it, restore the step and apply it with `on_remove = "keep"`. You can then remove the step safely.',
        "To make any plan that would destroy the object fail, add this block to the step:",
      ],
      example: hcl(`lifecycle {
  prevent_destroy = true
}`),
      guide: "concepts.md",
    },
    {
      codes: ["declared-object-deletion"],
      title: "A removed or edited step would delete an object that another step declares",
      cause: [
        "The plan removes, replaces or edits a step, but another step still declares its object. When you run OpenTofu or Terraform directly, the provider handles one instance at a time. It can only keep the object of a destroyed instance, and only if the engine plans the other step at about the same time.",
      ],
      fix: [
        'Use `conn3x apply -engine=tofu` (or `-engine=terraform`), which keeps objects that are still declared. Alternatively, apply the old step with `on_remove = "keep"` before you remove or replace it. An update ignores that setting, so give an edited step a new name instead. If you only renamed the step, add a `moved` block to the circuit:',
      ],
      example: hcl(`moved {
  from = step.data
  to   = step.uploads
}`),
      guide: "guides/opentofu.md",
    },
    {
      codes: ["device-identity-mismatch"],
      title: "A device does not match the UUID recorded in the state",
      cause: [
        "The `filesystem`, `swap`, `lvm` and `mount` steps record the UUIDs of their devices and volumes, because a name such as `/dev/sdb` can refer to another disk after a reboot. Either the configured device now has a different UUID, or another device has the recorded UUID. Conn3x did not change any disk.",
      ],
      fix: [
        "- If the disk has a new device name, update the step's `device`, `path`, `devices` or `source` setting. Prefer the stable names in `/dev/disk/by-id`. For `filesystem` and `swap` steps, a new name forces replacement. If the replacement would delete the old file system or swap area, also rename the step and forget the old one.",
        "- If you replaced or formatted the disk on purpose, rename the step and forget the old one. The next apply then adopts or formats the new disk. To avoid erasing data by accident, first remove `overwrite` from the step unless you still need it.",
        "- If you are removing the step, delete it from the configuration and forget it.",
        "Check the UUIDs with `lsblk -fp` first. To forget a step, add a `removed` block outside the circuit and apply. This block forgets the `filesystem` step `data` of the circuit `db`:",
      ],
      example: hcl(`removed {
  from = conn3x_filesystem.db__data
  lifecycle {
    destroy = false
  }
}`),
      notes: [
        "The block applies to every host of the circuit, and the renamed step adopts the device on each of them. Forgetting a step does not edit `/etc/fstab`. If a `swap` or `mount` step no longer uses the old device name, delete the old line manually.",
        "While a disk is detached, its UUIDs remain in the state, and the `filesystem`, `swap` and `lvm` steps report `device_missing` as drift. If you run `conn3x destroy` at that point, Conn3x removes the step from the state and deletes its `/etc/fstab` entry. The data stays on the disk.",
        "If the file system that a `mount` step uses was lost and an earlier step recreates it, rename and forget the `mount` step in the same way. This also applies to an `lvm` step without `devices` whose volume group is recreated.",
        "If the configured disk is blank and no other device has the recorded UUID, Conn3x formats the disk again.",
        "The `swap` and `mount` steps do not record a UUID for regular files, zram devices, or paths in `/dev/mapper` and `/dev/disk/by-*` (except `by-path`). A `mount` step with the `noauto` option never records a UUID.",
      ],
    },
    {
      codes: ["mount-source-not-found", "filesystem-type-mismatch"],
      title: "A file system could not be mounted at boot",
      cause: [
        "If a local file system in `/etc/fstab` cannot be mounted at boot, systemd enters emergency mode and does not start sshd. To prevent this, a `mount` step fails if its source is missing, has a different file system type, or cannot be mounted with the configured options. `/etc/fstab` is left unchanged.",
        "The step tests the `/etc/fstab` entry even if you set `mounted = false`. The test mounts the file system in a private mount namespace, in read-only mode if possible.",
      ],
      fix: [
        "Correct `source`, `type` or `options`. If the host can boot without the file system, add the mount option `nofail` or `noauto` and set `mounted = false`. A missing source then causes only a warning. To list the devices and their file system types, run:",
      ],
      example: shell("conn3x run -limit=db1 -- lsblk -fp"),
      notes: [
        "Every refresh checks the source, type and mount point of the existing `/etc/fstab` entry. The plan reports any problem in the `boot_error` attribute.",
      ],
    },
    {
      codes: ["untrusted-command", "untrusted-option", "untrusted-read"],
      title: "The operation is not allowed with -untrusted",
      cause: [
        "The `-untrusted` option is for configurations that you have not reviewed, such as pull requests. With this option, Conn3x refuses the following:",
        "- Commands that change hosts or the state.",
        "- Steps and data sources that would run scripts or read arbitrary files on a host during the plan.",
        "- The `-unmanaged` option, which surveys whole hosts.",
        "- The `-ask-become-pass` option, because the untrusted configuration could send your password to any server.",
      ],
      fix: [
        "Do not remove `-untrusted` from a CI job that runs unreviewed changes. Review the change first, and then plan without `-untrusted`. Until then, you can still run the checks that do not connect to hosts:",
      ],
      example: shell("conn3x -chdir=pr validate -untrusted", "conn3x -chdir=pr lint -untrusted"),
      guide: "guides/ci.md",
    },
    {
      codes: ["untrusted-remote-backend", "untrusted-state-in-checkout"],
      title: "An untrusted checkout cannot supply the state",
      cause: [
        "With `-untrusted`, Conn3x does not use a remote backend, because the untrusted configuration could point the backend at a server that collects your credentials. Conn3x also refuses a state file or journal inside the checkout, because the author of the change could have committed a forged file.",
      ],
      fix: [
        "Run `conn3x state pull` in a trusted checkout, and save the output to a file outside the untrusted checkout. Then pass that file with `-state`:",
      ],
      example: shell(
        "conn3x -chdir=base init",
        "conn3x -chdir=base state pull >state.json",
        'conn3x -chdir=pr plan -untrusted -state="$PWD/state.json"',
      ),
      guide: "guides/ci.md",
    },
    {
      codes: ["untrusted-path", "untrusted-state-path"],
      title: "A local path leads outside the checkout",
      cause: [
        "A path on the machine that runs Conn3x points outside the permitted directory, usually through a symbolic link in the checkout. Conn3x refuses such paths, because a malicious link in a commit could make it read or overwrite your other files.",
      ],
      fix: [
        "Check where the path leads. If the target is the file that you intended, pass its real path on the command line:",
      ],
      example: shell("realpath terraform.tfstate", "conn3x state list -state=/srv/states/shop.tfstate"),
      guide: "guides/ci.md",
    },
    {
      codes: ["plugins-not-allowed"],
      title: "Plug-ins are not allowed to run",
      cause: [
        "The configuration uses plug-ins, which run code on your machine with your privileges. Conn3x loads plug-ins only if you allow them explicitly. It never loads them with `-no-exec` or `-untrusted`.",
      ],
      fix: ["Review the plug-ins that `conn3x.json` lists. If you trust them, allow them:"],
      example: shell("CONN3X_PLUGINS=allow conn3x plan"),
    },
  ],
};
