/** Follows docs/guides/hot-fixes.md, and tests the limits of its options on real hosts. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { followPage } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";

describeLab("hot-fixes", { timeout: 300_000 }, () => {
  const lab = labHosts(2);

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
    const statuses = [0, 2, 0, 0, 0, 0, 4];
    await followPage("guides/hot-fixes.md", {
      directory: project.directory,
      ours: (text) => text.replace("192.0.2.5", web1.address).replace("192.0.2.6", web2.address),
      run: (args) => project.run(statuses.shift()!, ...args),
      programs: { ssh: ([, command]) => web1.must(command!) },
    });
    expect(statuses).toEqual([]);
    const show = "stat -c %a /etc/app.conf; head -n 1 /etc/app.conf; wc -l </var/log/app-reloads.log";
    expect([await web1.must(show), await web2.must(show)]).toEqual([
      "640\nworkers = 16\n3\n",
      "640\nworkers = 4\n1\n",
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
    expect(await project.apply(`-engine=${engine!.program}`)).toContain("0 of 2 hosts changed");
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
    expect(await project.run(0, "plan", `-engine=${engine!.program}`)).toContain("have no order");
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
