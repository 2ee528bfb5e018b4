import { type ExplanationTopic, hcl, shell } from "../explanation.ts";

export const applying: ExplanationTopic = {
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
        "Before Conn3x makes its first change to a host, it checks that the host still matches the plan. This check failed because an object has changed since the plan, or because an object that the plan would create already exists. Conn3x stopped the apply on this host and continued on the other hosts.",
      ],
      fix: ["Create a new plan without `-refresh=false`, and review the difference before you apply it:"],
      example: shell("conn3x plan -limit=web1"),
      notes: [
        "Changes that are made by earlier steps of the same run do not cause this error. After the first change to a host, each step works from the host's current state rather than its state at plan time.",
        "With OpenTofu or Terraform, the provider needs an unencrypted plan file to check the whole host in advance. Without one, it checks each update or removal in its turn, and does not detect objects that were created on the host after the plan.",
      ],
    },
    {
      codes: ["inconsistent-final-plan"],
      title: "The planned change is different now that all values are known",
      cause: [
        "The plan contained values that were unknown until the apply. Now that those values are known, the required change differs from the change that you approved. For example, an update may have become a replacement. Conn3x did not apply the change.",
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
        "Fix the cause and apply again. Objects that are already up to date are left unchanged. If the output reports a path that another user can modify, see `conn3x explain unsafe-path`. To log all requests to the host and its responses, repeat the run with `-v`:",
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
        "The error message names the setting that differs. Inspect that setting on the host, and check whether another program changes it. If the object is a service, read its log:",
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
        "Find out whether the object was removed by a person, another tool or an earlier step of the same run. If you need the object's contents, restore it from a backup. Then apply again. If the object is still missing, the new apply creates it:",
      ],
      example: shell("conn3x apply"),
      notes: [
        "In the following cases, an earlier step of the same run may have removed the object, so Conn3x recreates it instead of failing:",
        "- An entry in a file, such as a line or an authorized key, is recreated if the run changed or removed the file or another entry in that file. This also applies to `mount`, `swap`, `locale` and `acl` steps.",
        "- A `tree` or `certificate` is recreated if the run changed its directory or key file.",
        "- A `repository` or `alternatives` entry is recreated if the run changed a package.",
      ],
    },
    {
      codes: ["earlier-command-still-running"],
      title: "A command from an earlier run is still running",
      cause: [
        "A command keeps running on the host if the connection is lost or Conn3x is killed. The next apply waits for that command to finish instead of starting it again. This error means that the command was still running when its timeout expired.",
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
        "Correct the name, or install the package in an earlier step. A missing service is not an error during planning if an earlier step might install it. To list the services of a systemd host, run:",
      ],
      example: shell("conn3x run -limit=web1 -- systemctl list-unit-files --type=service"),
    },
    {
      codes: ["unrequested-package-removal"],
      title: "The package manager would remove additional packages",
      cause: [
        "The step would cause the package manager to remove other packages. Those packages either depend on a package that the step removes, or conflict with a package that the step installs. Conn3x refuses the change unless the configuration allows the additional removals.",
      ],
      fix: [
        'To allow the removal of the additional packages, declare them in a `package` step with `state = "absent"`, or list them in `allow_removal`:',
      ],
      example: hcl(`step "time" {
  package {
    name          = "chrony"
    allow_removal = ["systemd-timesyncd"]
  }
}`),
      notes: [
        'When you delete a step that has `on_remove = "delete"`, Conn3x uses the `allow_removal` list that was last applied. To change the list, update it and run an apply before you delete the step.',
      ],
    },
    {
      codes: ["package-held", "held-package-change"],
      title: "A package is held",
      cause: [
        "The step would change or remove a package that is held on the host, for example with `apt-mark hold`. Conn3x overrides a hold only if you set `hold` in the step that manages the package.",
      ],
      fix: [
        "Set `hold = true` to change the package and then hold it again, or set `hold = false` to release the hold. If the held package is a dependency, release its hold in a separate, earlier step:",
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
        "A tool on the host finished successfully but printed a warning, which is included in the message. The step did not fail, but you may need to take further action, such as reloading a kernel module.",
        "This warning also appears if a repository is unreachable or reports a problem while Conn3x updates the package lists. Conn3x continues with the lists that it could download, and retries the update before the next installation.",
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
