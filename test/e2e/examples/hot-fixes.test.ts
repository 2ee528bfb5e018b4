/** Follows docs/guides/drift-and-history.md, and tests the limits of its options on real hosts. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";

describeLab("hot-fixes", { timeout: 300_000 }, () => {
  const lab = labHosts(3);

  function createProject() {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-hot-fix-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    return createLabProject(directory, lab.lab);
  }
  /** Returns a circuit for the first host, or for the host at `index`. */
  const circuit = (name: string, body: string, index = 0, login = "") => `circuit "${name}" {
  hosts = { web${index + 1} = "${lab.hosts[index]!.address}" }
  ssh {
    user   = "deploy"
    become = true
    ${login}
  }
${body}
}
`;
  const step = (name: string, kind: string, settings: readonly string[], options = "") =>
    `step "${name}" {\n${options}\n${kind} {\n${settings.join("\n")}\n}\n}\n`;

  test("the guide works as written, and its timer runs the repair", async () => {
    const [web1, web2] = lab.hosts;
    const project = createProject();
    const statuses = [0, 2, 0, 0, 0, 4, 2, 0, 0, 0, 0, 0];
    const sections = [
      "Example configuration",
      "Check for drift",
      "Repair drift on a schedule",
      "Handle a hot-fix",
    ];
    for (const section of sections)
      await followPage("guides/drift-and-history.md", {
        section,
        directory: project.directory,
        ours: (text) => text.replace(/192\.0\.2\.(\d)/g, (_, last) => lab.hosts[last - 5]!.address),
        run: (args) => project.run(statuses.shift()!, ...args),
        programs: { ssh: ([name, command]) => lab.hosts[Number(name!.at(3)) - 1]!.must(command!) },
      });
    expect(statuses).toEqual([]);

    // Only web1 has the new number of workers, so the other hosts need a review.
    await web1.must("chmod 644 /etc/app.conf");
    expect(await project.run(4, "apply", "-drift-only", "-auto-approve")).toMatch(
      /- web2.*web \/ config has a configuration change.*1 of 1 host changed\. 1 updated; 1 handler ran\./s,
    );
    const show = "stat -c %a /etc/app.conf; head -n 1 /etc/app.conf; wc -l </var/log/app-reloads.log";
    expect([await web1.must(show), await web2.must(show)]).toEqual([
      "640\nworkers = 16\n3\n",
      "640\nworkers = 4\n2\n",
    ]);

    const [service, timer] = ["service", "timer"].map((type) => project.read(`conn3x-repair.${type}`));
    const args = /^ExecStart=\S+ (.*)/m.exec(service!)![1]!.split(" ");
    await project.run(4, ...args);
    await project.apply();
    await project.run(0, ...args);
    const installed = await web2.must(`cd /etc/systemd/system && ln -s /bin/true /usr/local/bin/conn3x
      printf %s '${service}' >conn3x-repair.service && printf %s '${timer}' >conn3x-repair.timer
      systemd-analyze verify conn3x-repair.timer 2>&1 && systemctl -q enable --now conn3x-repair.timer
      systemctl is-active conn3x-repair.timer`);
    expect(installed).toBe("active\n");

    // The compiled form of a hold must give the same plan as the embedded engine.
    project.write("incident.auto.tfvars", 'workers = 16\nheld = ["web2"]\n');
    await web2.must("echo hot-fix >>/etc/app.conf");
    const [engine] = findEngines();
    expect(await project.apply(`-engine=${engine!.program}`)).toContain("0 of 3 hosts changed");
    await project.expectSettled();
    expect(await web2.must("tail -n 1 /etc/app.conf")).toBe("hot-fix\n");
  });

  test("-show-private masks secrets, and stores nothing", async () => {
    const project = createProject();
    const steps = [
      step("inline", "file", ['path = "/etc/inline"', 'content = "a\\n"', 'mode = "0600"']),
      step("copy", "file", ['path = "/etc/copy"', 'source = "source"', 'mode = "0600"']),
      step("secret", "file", ['path = "/etc/secret"', 'secret_content = "correct horse"']),
    ];
    project.write("source", "b\n");
    project.write("main.circuit.hcl", circuit("web", steps.join("")));
    await project.apply();
    await lab.hosts[0].must("for f in inline copy secret; do echo edit-$f correct horse >>/etc/$f; done");

    expect(await project.run(0, "plan")).not.toContain("edit-");
    const output = await project.run(0, "plan", "-show-private", "-out=saved", "-plan-json=plan.json");
    expect(output.match(/edit-.*/g)).toEqual([
      "edit-inline (sensitive value)",
      "edit-copy (sensitive value)",
    ]);
    expect(await project.run(0, "show", "saved")).not.toContain("edit-");
    await project.run(0, "apply", "-refresh-only", "-auto-approve");
    for (const file of ["saved", "plan.json", "terraform.tfstate"])
      expect(project.read(file)).not.toContain("edit-");
    expect(await project.run(1, "plan", "-show-private", "-untrusted")).toContain("not allowed");
  });

  test("-drift-only leaves a host alone that has anything but repairs", async () => {
    const [host] = lab.hosts;
    const project = createProject();
    const write = (secret: string) =>
      project.write(
        "main.circuit.hcl",
        circuit(
          "web",
          `${step("copy", "file", ['path = "/etc/only"', 'source = "source"'], "notify = [handler.check]")}
          ${step("secret", "file", ['path = "/etc/only-secret"', `secret_content = "${secret}"`])}
          handler "check" {
            restore_on_failure = true
            command { run = "! grep bad /etc/only" }
          }`,
        ),
      );
    const repair = (status: number) => project.run(status, "apply", "-drift-only", "-auto-approve");
    project.write("source", "good\n");
    write("first secret");
    await project.apply();

    await host.must("rm /etc/only /etc/only-secret");
    write("second secret");
    expect(await repair(4)).toContain("web1: web / secret has a configuration change");
    write("first secret");
    project.write("source", "bad\n");
    expect(await repair(4)).toContain("web1: web / copy has a configuration change");
    expect(await host.must("find /etc -name 'only*'")).toBe("");
    project.write("source", "good\n");
    await repair(0);
    expect(await host.must("cat /etc/only /etc/only-secret")).toBe("good\nfirst secret");

    project.write("source", "bad\n");
    await project.run(1, "apply", "-auto-approve");
    expect(await repair(4)).toContain("web1: web / check is pending after a failed, restored");
    expect(await host.must("cat /etc/only")).toBe("good\n");
  });

  test("-drift-only runs no script but the handlers and maintenance actions of a repair", async () => {
    const [host] = lab.hosts;
    const project = createProject();
    const log = (name: string) => `echo ${name} >>/srv/runs`;
    const write = (notify = "", reload = "reload") =>
      project.write(
        "main.circuit.hcl",
        circuit(
          "web",
          `${step("marker", "command", [`run = "touch /srv/marker; ${log("marker")}"`, 'creates = "/srv/marker"'])}
          ${step("guard", "command", [`run = "touch /srv/guard; ${log("guard")}"`, 'unless = "test -e /srv/guard"'])}
          ${step("later", "command", [`run = "${log("later")}"`, 'only_if = "test -e /srv/later"'])}
          ${step("own", "custom", ['name = "own"', 'read = "cat /srv/own"', 'want = "a"', 'create = "echo a >/srv/own"', 'update = "echo a >/srv/own"'])}
          ${step("quiet", "file", ['path = "/srv/quiet"', 'content = "a"'], notify)}
          ${step("loud", "file", ['path = "/srv/loud"', 'content = "a"'], "notify = [handler.reload]")}
          ${step("joined", "fragments", ['path = "/srv/joined"', 'parts = { a = "a" }', "triggers = { loud = step.loud.revision }"])}
          handler "reload" {
            command { run = "${log(reload)}" }
          }
          maintenance "pool" {
            before "drain" {
              command { run = "${log("drain")}" }
            }
            after "enable" {
              command { run = "${log("enable")}" }
            }
          }`,
        ),
      );
    const repair = (status: number) => project.run(status, "apply", "-drift-only", "-auto-approve");
    write();
    await project.apply();
    await host.must(": >/srv/runs");

    for (const [name, change, undo] of [
      ["marker", "rm /srv/marker", "touch /srv/marker"],
      ["guard", "rm /srv/guard", "touch /srv/guard"],
      ["later", "touch /srv/later", "rm /srv/later"],
      ["own", "echo b >/srv/own", "echo a >/srv/own"],
    ] as const) {
      await host.must(change);
      expect(await repair(4)).toContain(`web / ${name} would run a script`);
      await host.must(undo);
    }
    write("notify = [handler.reload]");
    expect(await repair(4)).toContain("reload has a configuration change");
    // Drift in the state replaces the handler even without a refresh, which must not hide its edit.
    await host.must("echo b >/srv/loud");
    write();
    await project.run(0, "apply", "-refresh-only", "-auto-approve");
    write("", "edited");
    expect(await repair(4)).toContain("reload has a configuration change");
    expect(await host.must("cat /srv/runs")).toBe("");

    write();
    await repair(0);
    await host.must("rm /srv/loud");
    await repair(0);
    expect(await host.must("cat /srv/runs")).toBe("drain\nreload\nenable\n".repeat(2));
  });

  test("-drift-only runs a shared handler only for a repair", async () => {
    const [web1, web2] = lab.hosts;
    const project = createProject();
    const notify = "notify = [handler.sync]";
    const write = (options: string) =>
      project.write(
        "main.circuit.hcl",
        circuit(
          "web",
          `${step("one", "file", ['path = "/srv/one"', 'content = "a"'], notify)}
          ${step("two", "file", ['path = "/srv/two"', 'content = "a"'], options)}
          handler "sync" {
            run_on = "web1"
            command { run = "echo sync >>/srv/syncs" }
          }`,
        ).replace(/hosts = \{/, `$& web2 = "${web2.address}",`),
      );
    write("");
    await project.apply();
    await web2.must("rm /srv/one");
    await project.run(0, "apply", "-drift-only", "-auto-approve");
    write(notify);
    await project.run(4, "apply", "-drift-only", "-auto-approve");
    expect(await web1.must("cat /srv/syncs")).toBe("sync\nsync\n");
  });

  test("-drift-only fetches content again only if it is pinned", async () => {
    const [host] = lab.hosts;
    const project = createProject();
    const commit = await host.must(`apt-get install -qy --no-install-recommends git >/dev/null
      git init -q -b main /srv/source && cd /srv/source && echo a >a && git add a
      git -c user.name=a -c user.email=a@example.com commit -qm a && git archive -o /srv/a.tar HEAD
      git rev-parse HEAD`);
    const checksum = `checksum = "${(await host.must("sha256sum /srv/a.tar")).slice(0, 64)}"`;
    const steps = [
      step("branch", "git", ['url = "/srv/source"', 'path = "/srv/branch"', 'local_changes = "discard"']),
      step("commit", "git", ['url = "/srv/source"', 'path = "/srv/commit"', `ref = "${commit.trim()}"`]),
      step("loose", "archive", ['host_source = "/srv/a.tar"', 'path = "/srv/loose"']),
      step("pinned", "archive", ['host_source = "/srv/a.tar"', 'path = "/srv/pinned"', checksum]),
      step("package", "package", ['name = "nftables"']),
    ];
    project.write("main.circuit.hcl", circuit("app", steps.join("")));
    const repair = (status: number) => project.run(status, "apply", "-drift-only", "-auto-approve");
    await project.apply();

    await host.must("rm -r /srv/commit /srv/pinned && echo b >/srv/branch/a && dpkg -r nftables");
    await repair(0);
    expect(await host.must("cat /srv/commit/a /srv/pinned/a /srv/branch/a")).toBe("a\na\na\n");
    await host.must("test -x /usr/sbin/nft");
    for (const name of ["loose", "branch"]) {
      await host.must(`rm -r /srv/${name}`);
      expect(await repair(4)).toContain(`app / ${name} could install a newer commit`);
      await host.must(`! test -e /srv/${name}`);
    }
  });

  test("-drift-only deploys no new commit, and a plan names each hold that an edit overwrites", async () => {
    const [web1] = lab.hosts;
    const project = createProject();
    const commit =
      "git -C /srv/origin -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m a";
    await web1.must(
      `apt-get install -qy --no-install-recommends git && git init -q -b main /srv/origin && ${commit}`,
    );
    const write = (content: string) =>
      project.write(
        "main.circuit.hcl",
        circuit(
          "app",
          step("code", "git", ['url = "/srv/origin"', 'path = "/srv/code"', 'ref = "main"']) +
            ["one", "two"]
              .map((name) =>
                step(
                  name,
                  "file",
                  [`path = "/etc/${name}"`, `content = "${content}"`],
                  'drift { mode = "warn" }',
                ),
              )
              .join(""),
        ),
      );
    write("a");
    await project.apply();
    await web1.must(commit);
    expect(await project.run(4, "apply", "-drift-only", "-auto-approve")).toContain("a newer commit");
    expect(await web1.must("git -C /srv/code rev-list --count HEAD")).toBe("1\n");
    await web1.must("echo fix | tee /etc/one /etc/two");
    write("b");
    const warnings = (await project.run(0, "plan")).split(/^app +1 of/m)[0];
    expect(warnings).toMatch(/will be overwritten.*app \/ one.*app \/ two/s);
  });

  test("-limit reports a missing result in the plan, and a run_once step only if it is pending", async () => {
    const project = createProject();
    const both = (text: string) => text.replace(/hosts = \{/, `$& web2 = "${lab.hosts[1].address}",`);
    const write = (run: string, content: string) =>
      project.write(
        "main.circuit.hcl",
        circuit("a", step("token", "command", ['run = "echo token"'])) +
          circuit(
            "b",
            step("use", "file", ['path = "/etc/token"', 'content = circuit.a.steps.token["web1"].stdout']),
            1,
          ) +
          both(
            circuit(
              "c",
              step("once", "command", [`run = "${run}"`], "run_once = true") +
                step("file", "file", ['path = "/etc/c"', `content = "${content}"`]),
            ),
          ),
      );
    write("true", "1");
    expect(await project.run(1, "plan", "-limit=web2")).toMatch(/Add\sweb1\sto\s-limit/);
    await project.apply();
    write("true", "2");
    expect(await project.run(0, "plan", "-limit=web2")).not.toContain("runs once");
    write("true again", "2");
    expect(await project.run(0, "plan", "-limit=web2")).toContain("runs once");
    const [engine] = findEngines();
    expect(await project.run(1, "plan", `-engine=${engine!.program}`)).toContain("have no order");
  });

  test("deleting the results of find settles, and git waits for its owner", async () => {
    const [host] = lab.hosts;
    const project = createProject();
    await host.must(`mkdir /srv/samples && touch /srv/samples/a.sample
      apt-get install -y git >/dev/null && git init -q /srv/origin && cd /srv/origin
      git -c user.name=lab -c user.email=lab@localhost commit -qm first --allow-empty`);
    const steps = [
      step("samples", "find", ['paths = ["/srv/samples"]']),
      step("gone", "absent", ["path = each.value"], "for_each = toset(step.samples.files)"),
      step("owner", "user", ['name = "coder"']),
      step("code", "git", ['url = "/srv/origin"', 'path = "/home/coder/code"', 'owner = "coder"']),
    ];
    project.write("main.circuit.hcl", circuit("web", steps.join("")));
    expect(await project.apply()).not.toContain("Warning");
    await project.expectSettled();
  });

  test("a removal uses the new port of its host, so that it can close the old one", async () => {
    const host = lab.hosts[1];
    const project = createProject();
    await host.must(`apt-get install -y nftables >/dev/null
      printf 'Port 22\\nPort 2222\\n' >/etc/ssh/sshd_config.d/ports.conf && systemctl restart ssh`);
    const write = (port: number, ports: readonly number[]) => {
      const rules = [
        ...ports.map((one) => step(`p${one}`, "firewall_rule", [`port = "${one}"`, 'backend = "nftables"'])),
        step("deny", "firewall_rule", ['action = "deny"', 'backend = "nftables"']),
      ];
      const login = `port = ${port}\nhost_key = "${host.hostKey}"`;
      project.write("main.circuit.hcl", circuit("web", rules.join(""), 1, login));
    };
    write(22, [22, 2222]);
    await project.apply();
    write(2222, [2222]);
    expect(await project.apply()).toMatch(/apply\sa\shost_id/);
    expect(await host.must("nft list ruleset")).not.toMatch(/dport 22\b/);
    await project.expectSettled();
  });
});
