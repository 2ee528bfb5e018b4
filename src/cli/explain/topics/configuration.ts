import { type ExplanationTopic, hcl, shell } from "../explanation.ts";

export const configuration: ExplanationTopic = {
  title: "Conflicts, dependencies and unknown values",
  explanations: [
    {
      codes: ["conflicting-claims"],
      title: "Two steps contradict each other",
      cause: [
        "Two steps need different things of the same file, service, package or other object on a host. For example, they set different values, one needs a file where the other needs a directory, or one removes an object that the other needs. The steps would revert each other's changes in every run. They may belong to different circuits.",
        "`conn3x validate` detects the conflict if the object's name is a literal value. `conn3x plan` also detects it if the name is computed.",
      ],
      fix: [
        "Manage the object in only one step. If several steps need to edit the same file, let each step manage a single line instead of the whole file:",
      ],
      example: hcl(`step "editor" {
  line {
    path = "/etc/environment"
    line = "EDITOR=vim"
  }
}`),
      notes: [
        "Conn3x also detects a conflict if two steps use different names for the same object. For example, `sshd` can be an alias of the `ssh` unit, and a package name can include the host's architecture. Two paths can also lead to the same file through a symbolic link, as `/var/run/x` and `/run/x` do. This includes links that the same run will create.",
        "To manage a file or directory through a symbolic link, create the link in an earlier step, and set `follow = true` on the later step. To protect a path from `purge` or `recurse`, add it to `keep`.",
        "To detect conflicts between `package` steps, Conn3x compares their packages by name. The comparison skips virtual packages such as `mail-transport-agent`, and any settings that a step ignores in its `drift` block.",
        "If you run `conn3x` with `-engine`, the whole plan is checked for conflicts. If you run OpenTofu or Terraform directly, conflicts are detected only between resource instances that use the same provider configuration. In that case, the error describes both instances, but shows only the address of the second instance.",
      ],
    },
    {
      codes: ["directory-files-purged"],
      title: "Purging a directory would delete files",
      cause: [
        "A step with `purge = true` deletes all unmanaged entries in its directory. Files that other steps manage are kept automatically. However, the purge does delete files that are managed by modules, `resource` blocks or other configurations.",
        "The plan shows a warning that lists the files to be deleted. The plan fails if a module or `resource` block manages one of those files, because every run would delete and recreate that file.",
      ],
      fix: ["To protect files from the purge, add them to the `keep` setting:"],
      example: hcl(`step "sites" {
  directory {
    path  = "/etc/nginx/conf.d"
    purge = true
    keep  = ["monitoring.conf", "local-*"]
  }
}`),
      guide: "reference/lifecycle.md",
    },
    {
      codes: ["dependency-cycle"],
      title: "Dependencies form a cycle",
      cause: [
        "The objects that are listed in the error message depend on each other, so none of them can be applied first. References and `depends_on` create dependencies. In addition, each step of a circuit depends on the steps before it, and a handler depends on the steps that notify it.",
      ],
      fix: [
        "Remove one of the dependencies. If two objects only need to share a value, such as a path, define a local value and use it in both objects:",
      ],
      example: hcl(`locals {
  config_path = "/etc/shop/shop.conf"
}`),
      notes: [
        "A step cannot notify a handler and also list that handler in `depends_on`. Move the `depends_on` entry to a later step, or notify a second handler.",
      ],
    },
    {
      codes: ["host-dependency-cycle", "cross-host-reference"],
      title: "A dependency conflicts with the order of hosts",
      cause: [
        'With a rollout or `order = "host"`, one host can start a later step before the other hosts have finished an earlier step. The configuration therefore cannot require a step to finish on all hosts before a later step starts. This error occurs, for example, if a step refers to the instances of another step on all hosts.',
      ],
      fix: [
        "Remove the `rollout` block or the `order` setting, or move the steps that must finish on all hosts into a separate circuit. If you only need a value from the same host, use `step.NAME`, which refers to the step's instance on the current host:",
      ],
      example: hcl("content = step.version.stdout"),
      guide: "reference/language.md",
    },
    {
      codes: ["handler-notified-too-late"],
      title: "A handler is notified after it has run",
      cause: [
        "A handler runs at most once per host in an apply, normally after the last step. If a step lists the handler in `depends_on`, the handler runs before that step instead. Later steps cannot notify the handler, because it has already run.",
      ],
      fix: [
        "Notify a second handler from the later step. Alternatively, reorder the steps so that all notifications come before the first step that depends on the handler:",
      ],
      example: hcl(`step "config" {
  file {
    path    = "/etc/shop.conf"
    content = "port = 8080\\n"
  }
  notify = [handler.restart]
}

step "ready" {
  wait_for {
    port = 8080
  }
  depends_on = [handler.restart]
}`),
      guide: "reference/lifecycle.md",
    },
    {
      codes: ["handler-would-miss-removal"],
      title: "A handler would run before a pending removal",
      cause: [
        "You deleted a step that notifies a handler, and you limited this run to part of the configuration. The run includes the handler, but does not remove the deleted step's object from the host. The handler would therefore run too early, and would not run again when the object is removed later.",
      ],
      fix: [
        "Apply the whole configuration, or postpone the handler with `-exclude`. Alternatively, apply the removal first. To do so, select the deleted step by name:",
      ],
      example: shell("conn3x apply -step=old_site"),
    },
    {
      codes: ["for-each-not-yet-known", "count-not-yet-known"],
      title: "The count or for_each value is not known until apply",
      cause: [
        "A plan lists every resource instance, so `count` and the keys of `for_each` must be known during planning. In this configuration, they depend on a value that is only known after apply, such as the output of a command that has not run yet.",
      ],
      fix: [
        "Use literals or variables as the map keys, and use unknown values only as the map values. If that is not possible, apply in two stages. Comment out the block that contains the `count` or `for_each` for the first apply, and restore it for the second:",
      ],
      example: shell(
        "# With the block commented out",
        "conn3x apply",
        "# With the block restored",
        "conn3x apply",
      ),
    },
    {
      codes: ["host-not-yet-known"],
      title: "The connection settings are not known yet",
      cause: [
        "This warning occurs with OpenTofu or Terraform if the provider's `ssh` block contains a value that is only known after apply. An example is the address of a virtual machine that will be replaced. Conn3x cannot connect to the host until the apply, so the plan uses the stored state and cannot show drift on this host.",
      ],
      fix: [
        "No action is required. To review an exact plan for the host, first apply the resource that provides the value:",
      ],
      example: shell("tofu apply -target=aws_instance.web", "tofu plan"),
      guide: "guides/opentofu.md",
    },
    {
      codes: ["ephemeral-value-not-allowed"],
      title: "An ephemeral value would be stored",
      cause: [
        "Ephemeral variables and resources, and values that are derived from them, must never be written to the state or a saved plan. They therefore cannot be used in ordinary settings, as instance keys, or in `count`.",
      ],
      fix: [
        "Use the ephemeral value only in a write-only setting such as `secret_content`, in the provider block, or in a login secret such as `password`. A circuit's login secrets can be ephemeral only in the root module. To pass the value into or out of a module, declare the module's variable or output with `ephemeral = true`.",
        "If the value may be stored and only needs to be hidden in the output, declare the variable as sensitive instead:",
      ],
      example: hcl(`variable "api_token" {
  type      = string
  sensitive = true
}`),
    },
    {
      codes: ["moved-object-still-declared", "removed-object-still-declared"],
      title: "A moved or removed object is still declared",
      cause: [
        "A `moved` or `removed` block records that an address is no longer in use, but the configuration still declares an object at that address.",
      ],
      fix: [
        "Delete either the `moved` or `removed` block, or the declaration at the old address. For example, after you rename a host, `hosts` must contain only the new name:",
      ],
      example: hcl(`hosts = { www1 = "192.0.2.10" }

moved {
  from = host.web1
  to   = host.www1
}`),
    },
    {
      codes: ["external-engine-required"],
      title: "The configuration needs OpenTofu or Terraform",
      cause: [
        "The configuration uses a feature that the embedded engine does not support, such as resources of another provider, a module from a registry, or a backend other than `local`, `http`, `pg` and `s3`.",
      ],
      fix: ["Install OpenTofu or Terraform, and select it with `-engine`:"],
      example: shell("conn3x init -engine=tofu", "conn3x plan -engine=tofu"),
      guide: "guides/opentofu.md",
    },
  ],
};
