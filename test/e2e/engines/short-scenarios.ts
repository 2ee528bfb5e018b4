/** @module Short scenarios that compare the engines. Each runs on one or two hosts and starts without `/srv/case`. */

/** One phase of a scenario: the circuit's content, changes to the hosts, and the command to run. */
export interface ScenarioPhase {
  /**
   * The steps and handlers of the circuit `web`, optionally followed by top-level blocks. `WEB1` stands for the first
   * host's address.
   */
  readonly steps: string;
  /** A script that runs as root on each host before the command. */
  readonly before?: string;
  /** The hosts that are unreachable while the command runs. */
  readonly down?: readonly string[];
  /** The CLI arguments. Defaults to an apply. */
  readonly command?: readonly string[];
  /** Whether the output intentionally differs between engines. */
  readonly outputDiffers?: boolean;
  /** Whether the state intentionally differs between engines. */
  readonly stateDiffers?: boolean;
  /** Overrides the scenario's circuit settings for this phase. */
  readonly circuit?: string;
}

export interface ShortScenario {
  readonly name: string;
  readonly phases: readonly ScenarioPhase[];
  /** Settings of the circuit. */
  readonly circuit?: string;
  /** Other files of the configuration, by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** A script that prints additional host state to compare after each phase. `/srv/case` is always compared. */
  readonly snapshotScript?: string;
  /** The number of hosts. Defaults to 2. */
  readonly hosts?: number;
  /** A script that resets a host before the scenario. */
  readonly clear?: string;
}

const planned = ["plan", "-detailed-exitcode", "-format=resources", "-expand"] as const;

const step = (name: string, kind: string, settings: string, more = "") => `
  step "${name}" {
    ${kind} {
      ${settings}
    }
    ${more}
  }
`;

const file = (name: string, path: string, content: string, more = "") =>
  step(name, "file", `path    = "/srv/case/${path}"\n      content = "${content}"`, more);

const handled = (run: string, content: string) => `
${file("config", "config", content, "notify = [handler.reload]")}
  handler "reload" {
    command {
      run = "${run}"
    }
  }
`;

interface HostParameters {
  readonly path?: string;
  readonly version?: string;
  readonly text?: string;
  readonly enabled?: boolean;
}

/** Returns steps that together cover the common kinds. */
const wholeHost = ({ path = "a", version = "1.0", text = "one", enabled = true }: HostParameters) => `
${step("package", "package", `name    = "conn3x-demo"\n      version = "${version}"`, 'on_remove = "delete"')}
${step("directory", "directory", `path = "/srv/case/${path}/dir"\n      mode = "0750"`)}
${step(
  "config",
  "file",
  `path    = "/etc/lab-web/config"
      content = templatefile("\${path.module}/config.tftpl", { text = "${text}", host = host.name })
      mode    = "0640"
      owner   = "www-data"
      validate = "test -s %s"`,
  "notify = [handler.restart, handler.note]",
)}
${step("asset", "file", `path   = "/srv/case/${path}/asset"\n      source = "\${path.module}/asset"`)}
${step("secret", "file", `path = "/srv/case/${path}/secret"\n      secret_content = var.token\n      mode = "0600"`)}
${step("link", "link", `path   = "/srv/case/${path}/link"\n      target = "${text}"`)}
${step("line", "line", `path   = "/srv/case/${path}/conf"\n      regexp = "^Port "\n      line   = "Port ${text}"\n      create = true`)}
${step(
  "pages",
  "file",
  `path    = "/srv/case/${path}/\${each.key}"\n      content = "\${each.value} of \${host.name} ${text}"`,
  'for_each = { x = "X", y = "Y" }\n    notify = [handler.note]',
)}
${step("made", "command", `run     = "echo made >>/srv/case/made"\n      creates = "/srv/case/made"`)}
${step("follow", "command", `run      = "echo ran >>/srv/case/follow"\n      triggers = { config = step.config.revision, x = step.pages["x"].revision, y = step.pages["y"].revision }`)}
${step("facts", "file", `path    = "/srv/case/${path}/facts"\n      content = host.facts.os.family`, 'when = host.facts.os.family == "debian"')}
${step("service", "service", `name    = "lab-web"\n      running = true\n      enabled = ${enabled}`)}
${step("wait", "wait_for", `path    = "/srv/case/${path}/x"\n      timeout = 5`)}
  handler "restart" {
    service {
      name   = "lab-web"
      action = "restart"
    }
  }
  handler "note" {
    command {
      run = "echo noted >>/srv/case/notes"
    }
  }
}
variable "token" {
  type      = string
  sensitive = true
  default   = "t0ps3cret"
}
output "follow" {
  value = { for name, one in conn3x_command.web__follow : name => one.exit_code }
}
check "of_hosts" {
  assert {
    condition     = length(conn3x_file.web__config) == 7
    error_message = "There are not seven."
  }
`;

/** Returns steps that have externally managed settings or that apply to only some hosts. */
const shared = ({ mode = "0640", text = "one", canary = true, again = "a" } = {}) => `
${step("ignored", "file", `path    = "/srv/case/ignored"\n      content = "ours"\n      mode    = "${mode}"`, 'drift {\n      ignore = ["content"]\n    }')}
${step("warned", "file", `path    = "/srv/case/warned"\n      content = "${text}"`, 'drift {\n      mode = "warn"\n    }')}
${step("unseen", "file", 'path    = "/srv/case/unseen"\n      content = "x"', 'drift {\n      mode = "disabled"\n    }')}
${step("once", "command", `run      = "echo once ${again} >>/srv/case/once"`, "run_once = true\n    notify = [handler.told]")}
${step("elsewhere", "command", `run      = "echo ${again} >>/srv/case/on-\${host.name}"`, 'run_on = "web2"')}
${step("canary", "file", `path    = "/srv/case/canary"\n      content = "\${host.name}"`, `when = host.name == "${canary ? "web1" : "web2"}"\n    notify = [handler.told]`)}
  handler "told" {
    command {
      run = "echo told >>/srv/case/told"
    }
  }
`;

const conditions = (limit: number, must = "true") => `
${file("a", "a", "a")}
${step(
  "limited",
  "file",
  `path    = "/srv/case/limited"\n      content = "${limit}"`,
  `lifecycle {
      precondition {
        condition     = var.limit <= 100
        error_message = "${limit} is too much."
      }
      postcondition {
        condition     = self.owner == "root" && ${must}
        error_message = "It is not as it must be."
      }
    }`,
)}
${file("after", "after", "after")}
}
variable "limit" {
  default = ${limit}
}
check "wise" {
  assert {
    condition     = var.limit < 50
    error_message = "${limit} is much."
  }
`;

export const shortScenarios: readonly ShortScenario[] = [
  {
    name: "a whole host",
    hosts: 1,
    files: { "config.tftpl": "text = ${text}\nhost = ${host}\n", asset: "asset\n" },
    clear:
      "systemctl disable -q --now lab-web; apt-get -y -q purge conn3x-demo conn3x-lib; rm -rf /etc/lab-web/config /run/lab-web/log",
    snapshotScript:
      "dpkg-query -W -f '${Package} ${Version} ${db:Status-Abbrev}\\n' conn3x-demo; systemctl is-active lab-web; systemctl is-enabled lab-web; cut -d' ' -f1 /run/lab-web/log | sort | uniq -c; cat /etc/lab-web/config",
    phases: [
      { steps: wholeHost({}) },
      { steps: wholeHost({}) },
      {
        before:
          "cd /srv/case/a; chmod 700 dir; echo x >>/etc/lab-web/config; echo x >asset; echo x >secret; ln -sfn x link; sed -i s/one/x/ conf; rm x y; systemctl stop lab-web; apt-get -y -q remove conn3x-demo",
        steps: wholeHost({}),
      },
      { steps: wholeHost({ version: "2.0", text: "two", enabled: false }) },
      { steps: wholeHost({ version: "2.0", text: "two", enabled: false, path: "b" }) },
      {
        steps: wholeHost({ version: "2.0", text: "two", enabled: false, path: "b" }),
        command: ["destroy", "-auto-approve", "-format=resources", "-expand"],
      },
    ],
  },
  {
    name: "externally managed settings and host-specific steps",
    phases: [
      // External engines plan the revision of a skipped step, and update the handler of a disabled one (rule L5).
      { steps: shared(), outputDiffers: true },
      {
        before: "cd /srv/case; echo theirs >ignored; echo theirs >warned; echo theirs >unseen",
        steps: shared(),
        command: planned,
      },
      { steps: shared({ mode: "0600" }) },
      { steps: shared({ mode: "0600", text: "two", again: "b" }) },
      { steps: shared({ mode: "0600", text: "two", again: "b", canary: false }), outputDiffers: true },
    ],
  },
  {
    name: "failing conditions",
    circuit: 'on_failure = "stop"',
    phases: [
      { steps: conditions(60) },
      { steps: conditions(200), outputDiffers: true },
      { steps: conditions(70, 'self.mode == "0600"'), outputDiffers: true },
      { steps: conditions(40) },
    ],
  },
  {
    name: "one of two hosts is unreachable",
    circuit: 'on_failure = "stop"',
    phases: [
      { steps: handled("echo one >>/srv/case/runs", "one"), down: ["web2"] },
      { steps: handled("echo one >>/srv/case/runs", "one") },
      // Only the other engines delete the handler of a host whose steps never start (rule C17).
      { steps: handled("echo two >>/srv/case/runs", "two"), down: ["web2"], stateDiffers: true },
      // The embedded engine replaces a pending handler, and the other engines create it (rule C17).
      { steps: handled("echo two >>/srv/case/runs", "two"), outputDiffers: true },
    ],
  },
];
