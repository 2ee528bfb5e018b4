import { hcl, shell, type Topic } from "../explanation.ts";

export const applying: Topic = {
  title: "Applying changes",
  explanations: [
    {
      codes: ["stale-saved-plan", "local-file-changed-since-plan"],
      title: "The plan is out of date",
      cause: [
        "The state, the configuration or a local file that the configuration uses has changed since the plan was created. Applying the plan could make changes that you have not reviewed.",
      ],
      fix: ["Create a new plan, review it, and apply it:"],
      example: shell("conn3x plan -out=tfplan", "conn3x apply tfplan"),
    },
    {
      codes: ["host-changed-since-plan"],
      title: "The host has changed since the plan",
      cause: [
        "Before its first change to a host, Conn3x checks that the host still matches the plan. An object has changed in the meantime, or now exists where the plan was going to create one. Conn3x stopped on this host and continued with the others.",
      ],
      fix: ["Create a new plan without `-refresh=false`, and review the difference before you apply it:"],
      example: shell("conn3x plan -limit=web1"),
      notes: [
        "Changes that earlier steps make in the same run do not cause this error. Once Conn3x has started to change a host, each step uses the current state of the host instead of the state at plan time.",
        "When you run OpenTofu or Terraform directly, the provider receives one resource instance at a time. It therefore checks only the first instance that changes on each host. It does not check whether an object that was missing at plan time has since been created.",
      ],
    },
    {
      codes: ["inconsistent-final-plan"],
      title: "A value that became known during the apply changed the plan",
      cause: [
        "The plan contained values that were only known after apply. With the actual values, the change differs from the one that you approved. For example, an update may have turned into a replacement. Conn3x did not apply this change.",
      ],
      fix: ["Apply again. The new plan uses the values that the first apply recorded in the state:"],
      example: shell("conn3x apply"),
    },
    {
      codes: ["operation-failed"],
      title: "A command or tool failed on the host",
      cause: [
        "A command or tool exited with an error on the host. The message contains the last lines of its output. Later steps did not run on that host.",
      ],
      fix: [
        "Fix the cause and apply again. Objects that are already up to date are not changed again. If the output reports a path that another user can modify, see `conn3x explain unsafe-path`. To see more of the output, repeat the run with `-v`:",
      ],
      example: shell("conn3x apply -limit=web1 -v"),
    },
    {
      codes: ["verification-failed"],
      title: "The object is not in the desired state after the change",
      cause: [
        "Conn3x reads an object again after changing it. All operations succeeded, but the object still differs from the configuration. Common causes are a service that exits right after it starts, a tool that reports success without making the change, and another program that manages the same object.",
      ],
      fix: [
        "Inspect the setting that the message names on the host, and check whether another program changes it. For a service, read its log:",
      ],
      example: shell("conn3x run -limit=web1 -- journalctl -u shop -n 50"),
    },
    {
      codes: ["adoption-object-not-found"],
      title: "An object disappeared before it was adopted",
      cause: [
        "The plan was going to adopt an existing object, but the object no longer existed when its step ran. Conn3x does not create an empty replacement, because that could hide a loss of data.",
      ],
      fix: [
        "Find out whether a person, another tool or an earlier step of the same run removed the object. Restore it if you need its contents, and then apply again. If it is still missing, the new plan creates it:",
      ],
      example: shell("conn3x apply"),
      notes: [
        "Conn3x does recreate some objects if the same run may have removed them. An entry in a file, such as a line or an authorized key, is recreated if the run changed or removed that file or another entry in it. The same applies to `mount`, `swap`, `locale` and `acl` steps. A `tree` or `certificate` is recreated after a change to its directory or key file. A `repository` or `alternatives` entry is recreated after a package change.",
      ],
    },
    {
      codes: ["earlier-command-still-running"],
      title: "A command from an earlier run is still running",
      cause: [
        "A command keeps running on the host if the connection is lost or Conn3x is killed. The next apply waits for it instead of starting a second copy. This command has now exceeded its timeout.",
      ],
      fix: ["Find the command that the message names, stop it on the host, and apply again:"],
      example: shell("conn3x run -limit=web1 -- ps -ef"),
      guide: "guides/troubleshooting.md",
    },
    {
      codes: ["service-not-found"],
      title: "The service does not exist",
      cause: [
        "A step or handler refers to a service that the host does not have. Either its package is not installed, or the service has another name on this distribution, such as `ssh` instead of `sshd`.",
      ],
      fix: [
        "Correct the name, or install the package in an earlier step. A plan accepts a missing service if an earlier step may provide it. To list the services of a systemd host, run:",
      ],
      example: shell("conn3x run -limit=web1 -- systemctl list-unit-files --type=service"),
    },
    {
      codes: ["unrequested-package-removal"],
      title: "The package manager would remove additional packages",
      cause: [
        "Other packages depend on a package that the step removes, or conflict with a package that it installs. Conn3x refuses the change unless the configuration allows their removal.",
      ],
      fix: [
        'If the packages may be removed, declare them in a `package` step with `state = "absent"`, or list them in `allow_removal`:',
      ],
      example: hcl(`step "time" {
  package {
    name          = "chrony"
    allow_removal = ["systemd-timesyncd"]
  }
}`),
      notes: [
        'When you delete a step that has `on_remove = "delete"`, Conn3x uses the `allow_removal` value from its last apply. Set the value and apply it before you delete the step.',
      ],
    },
    {
      codes: ["package-held", "held-package-change"],
      title: "A package is held",
      cause: [
        "The step would change or remove a package that is held on the host, for example with `apt-mark hold`. Conn3x does not override a hold unless the package's step sets `hold`.",
      ],
      fix: [
        "Set `hold = true` to change the package and then hold it again, or `hold = false` to release it. If the hold is on a dependency of the package, release that hold in a separate, earlier step:",
      ],
      example: hcl(`step "release_libpq" {
  package {
    name = "libpq5"
    hold = false
  }
}`),
    },
    {
      codes: ["command-warning"],
      title: "A tool succeeded but printed a warning",
      cause: [
        "A tool on the host completed its work and printed the warning that the message shows. The step did not fail, but it may need follow-up work, such as reloading a kernel module.",
        "This warning also appears if Conn3x updates the package lists and a repository is unreachable or reports a problem. Conn3x then uses the lists that could be downloaded, and repeats the update before the next installation.",
      ],
      fix: [
        "Read the tool's output in the message. If it names a package repository, repair or remove that repository. To reproduce such a warning with APT, run this on the host:",
      ],
      example: shell("sudo apt-get update"),
    },
    {
      codes: ["internal-error"],
      title: "Conn3x encountered an internal error",
      cause: ["This error indicates a bug in Conn3x."],
      fix: ["Repeat the command with a stack trace enabled, and include the trace in a bug report:"],
      example: shell(
        "CONN3X_TRACE=1 conn3x plan",
        "# When you run OpenTofu or Terraform directly",
        "TF_LOG_PROVIDER=error tofu plan",
      ),
    },
  ],
};
