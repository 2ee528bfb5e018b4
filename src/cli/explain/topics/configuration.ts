import { hcl, shell, type Topic } from "../explanation.ts";

export const configuration: Topic = {
  title: "Conflicts, dependencies and unknown values",
  explanations: [
    {
      codes: ["duplicate-managed-object"],
      title: "Two steps manage the same object",
      cause: [
        "Two steps, possibly in different circuits, manage the same file, service, package or other object on a host with different settings. They would revert each other's changes in every run. `conn3x validate` detects this for literal names, and `conn3x plan` also detects it for computed names.",
      ],
      fix: [
        "Manage the object in only one step. If several steps need to contribute to a file that is not otherwise managed, let each of them manage a single line:",
      ],
      example: hcl(`step "editor" {
  line {
    path = "/etc/environment"
    line = "EDITOR=vim"
  }
}`),
      notes: [
        "Different names can refer to the same object on a host. Examples are a unit and its alias (`ssh` and `sshd`), paths that differ by a symbolic link (`/var/run/x` and `/run/x`), and a package name with and without the host's architecture. Conn3x also takes into account symbolic links that will be created in the same run.",
        "To detect conflicts between `package` steps, Conn3x compares each package by name. It skips virtual packages such as `mail-transport-agent`. It also skips settings that a step ignores in its `drift` block.",
        "With `-engine`, Conn3x checks the whole plan. When you run OpenTofu or Terraform directly, the check covers only the instances of one provider configuration. The error then describes both instances, but shows the address of only the second one.",
      ],
    },
    {
      codes: ["conflicting-path-types"],
      title: "Two steps need different types of object at one path",
      cause: [
        "Two steps, possibly in different circuits, require the same path on a host to be both a file and a directory, or both a file and a symbolic link. `conn3x validate` detects this for literal paths, and `conn3x plan` also detects it for computed paths.",
      ],
      fix: [
        "Change the path of one of the steps. To manage a file or directory through a symbolic link, place its step after the step that creates the link. A `file` or `line` step also needs `follow`:",
      ],
      example: hcl(`step "config" {
  file {
    path    = "/etc/shop.conf"
    content = "port = 8080\\n"
    follow  = true
  }
}`),
    },
    {
      codes: ["purge-removes-managed-path", "directory-files-purged"],
      title: "Purging a directory would delete files",
      cause: [
        "A step with `purge = true` deletes the entries in its directory that no other step manages. It does not automatically keep files that come from modules, `resource` blocks or other configurations.",
        "The plan warns about the files that it will delete. It fails if a module or resource manages one of them, because every run would delete the file and create it again.",
      ],
      fix: ["List the files that must stay in `keep`:"],
      example: hcl(`step "sites" {
  directory {
    path  = "/etc/nginx/conf.d"
    purge = true
    keep  = ["monitoring.conf", "local-*"]
  }
}`),
      guide: "reference/language.md",
    },
    {
      codes: ["dependency-cycle"],
      title: "Dependencies form a cycle",
      cause: [
        "The objects in the message depend on each other, so none of them can be applied first. Dependencies come from references and `depends_on`. In addition, each step of a circuit depends on the steps before it, and a handler depends on the steps that notify it.",
      ],
      fix: [
        "Remove one of the dependencies. If two objects only need to share a value, such as a path, define it as a local value and refer to that from both:",
      ],
      example: hcl(`locals {
  config_path = "/etc/shop/shop.conf"
}`),
      notes: [
        "A step cannot both notify a handler and list it in `depends_on`. Move the dependency to a later step, or notify a second handler.",
      ],
    },
    {
      codes: ["host-dependency-cycle", "cross-host-reference"],
      title: "A dependency conflicts with the order of hosts",
      cause: [
        'With a rollout or `order = "host"`, a host can reach a later step before other hosts have finished an earlier one. This conflicts with a dependency that needs a step to be complete on other hosts, such as a reference to all instances of that step.',
      ],
      fix: [
        "Remove the rollout or `order` setting, or move the steps that must finish on all hosts into a separate circuit. If the value from the same host is sufficient, refer to the step by its name, which selects the instance on the current host:",
      ],
      example: hcl("content = step.version.stdout"),
      guide: "reference/language.md",
    },
    {
      codes: ["handler-notified-too-late"],
      title: "A handler is notified after it has run",
      cause: [
        "A handler runs at most once per host in an apply, normally after the last step. If a step lists the handler in `depends_on`, the handler runs before that step instead. A notification from a later step would then be lost.",
      ],
      fix: [
        "Let the later step notify a second handler, or move every notifying step before the first step that depends on the handler:",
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
      guide: "reference/language.md",
    },
    {
      codes: ["handler-would-miss-removal"],
      title: "A handler would run before a pending removal",
      cause: [
        "You deleted a step that notifies a handler, and this run is limited to part of the configuration. It includes the handler but not the removal of the step's object. The handler would run too early, and would not run again when the object is removed.",
      ],
      fix: [
        "Apply the whole configuration, or postpone the handler with `-exclude`. Alternatively, apply the removal first. To do so, select the deleted step by name:",
      ],
      example: shell("conn3x apply -step=old_site"),
    },
    {
      codes: ["for-each-not-yet-known", "count-not-yet-known"],
      title: "The instances depend on a value that is not known yet",
      cause: [
        "A plan lists every instance, so `count` and the keys of `for_each` must be known during planning. Here they depend on a value that is only known after apply, such as the output of a command that has not run yet.",
      ],
      fix: [
        "Use literal keys or variables for the keys, and put the unknown results in the values of the map. If that is not possible, temporarily comment out the block that uses the value, and apply in two stages:",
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
        "With OpenTofu or Terraform, the provider's `ssh` block contains a value that is only known after apply, such as the address of a virtual machine that will be replaced. The plan uses the stored state, so it cannot show drift on this host. The apply reads the host.",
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
        "Ephemeral variables, and values that are derived from them, must never be written to the state or a saved plan. They therefore cannot be used in ordinary settings, as instance keys, or in `count`.",
      ],
      fix: [
        "Use the value only in `secret_content`, a login secret or the provider block. To pass it through a module, declare the module's variable or output with `ephemeral = true`.",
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
        "Delete either the block or the old declaration. For example, after you rename a host, `hosts` must contain only the new name:",
      ],
      example: hcl(`hosts = { www1 = "10.0.1.10" }

moved {
  from = host.web1
  to   = host.www1
}`),
    },
    {
      codes: ["external-engine-required"],
      title: "The configuration needs OpenTofu or Terraform",
      cause: [
        "The configuration uses a feature that the embedded engine does not support, such as resources of another provider, a remote module, or a backend other than `local`, `http` and `pg`.",
      ],
      fix: ["Install OpenTofu or Terraform, and select it with `-engine`:"],
      example: shell("conn3x init -engine=tofu", "conn3x plan -engine=tofu"),
      guide: "guides/opentofu.md",
    },
  ],
};
