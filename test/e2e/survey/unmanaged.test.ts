/** Runs `conn3x drift -unmanaged` against lab hosts. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findEngines } from "../../engines/engine.ts";
import { followPage, type PageEnvironment } from "../../integration/cli/follow-page.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createLabProject } from "../circuits/lab-project.ts";
import { conn3x } from "../conn3x.ts";

describeLab("drift -unmanaged", { timeout: 300_000 }, () => {
  const lab = labHosts(3);

  function createProject() {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-unmanaged-"));
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
    return createLabProject(directory, lab.lab);
  }

  test("works as the guide describes", async () => {
    const { directory } = createProject();
    const statuses: number[] = [];
    const reader: PageEnvironment = {
      directory,
      ours: (text) => text.replace(/192\.0\.2\.(\d)/g, (_, last) => lab.hosts[last - 5]!.address),
      async run(args) {
        const { status, output } = await conn3x(directory, ...args);
        if (args[0] === "drift") statuses.push(status);
        return output;
      },
      programs: { ssh: ([name, ...words]) => lab.hosts[Number(name!.at(3)) - 1]!.must(words.join(" ")) },
    };
    for (const section of ["Example configuration", "Find unmanaged changes"])
      await followPage("guides/drift-and-history.md", { ...reader, section });
    expect(await reader.run(["drift", "-unmanaged"])).toContain("No new unmanaged objects found on 3 hosts.");

    await lab.hosts[0]!.must("mkdir /srv/shop && touch /srv/shop/debug.php /srv/shop/error.log");
    expect(await reader.run(["drift", "-unmanaged"])).toMatch(
      /Other unmanaged objects\s+\+ file +\/srv\/shop\/debug\.php +on web1: new\n.*Unmanaged: 1 object on 1 of 3 hosts/s,
    );
    await lab.hosts[1]!.must("useradd -G sudo alice");
    expect(await reader.run(["drift", "-unmanaged", "-limit=web2"])).toContain("of which 2 grant access");
    expect(await reader.run(["status"])).toContain(
      "web/(unmanaged) on web2: unmanaged objects that grant access",
    );
    await lab.hosts[1]!.must("userdel alice");
    expect(statuses).toEqual([2, 0, 2, 0, 0, 2, 2]);
  });

  test("treats a failed survey like a failed read, without hiding the host's drift", async () => {
    const { write, run, apply } = createProject();
    const [first, second] = lab.hosts;
    write(
      "main.circuit.hcl",
      `circuit "web" {
        hosts = { a = { address = "${first.address}", user = "root" }, b = { address = "${second.address}", user = "plain" } }
        step "note" {\nfile {\npath = "/var/tmp/note"\ncontent = "x"\n}\n}
      }\n`,
    );
    expect(await run(2, "drift", "-unmanaged")).toContain("No step has been applied to a and b yet.");
    await apply();
    expect(await run(3, "drift", "-unmanaged", "-limit=b")).toContain("Only root can survey b");
    await second.must("echo edited >/var/tmp/note");
    await run(2, "drift", "-unmanaged", "-limit=b");
    expect(await run(0, "status")).toContain("web/note on b: changed: content\n");

    await first.must("mv /var/lib/dpkg /var/lib/hidden");
    onTestFinished(async () => void (await first.must("mv /var/lib/hidden /var/lib/dpkg")));
    expect(await run(1, "drift", "-unmanaged")).not.toContain("Drift:");
    expect(await run(1, "drift", "-unmanaged", "-keep-going")).toContain(
      "Drift: 1 instance on 1 of 2 hosts. 1 of 2 hosts was not read: a.",
    );
  });

  test("subtracts the claims of unselected steps, and reports an unreachable host, with each engine", async () => {
    const { write, run, apply } = createProject();
    const [first, second] = lab.hosts;
    const renderFile = (name: string) =>
      `step "${name}" {\nfile {\npath = "/etc/${name}.conf"\ncontent = "x"\n}\n}\n`;
    const renderCircuit = (name: string, hosts: string, steps: string) =>
      `circuit "${name}" {\nhosts = { ${hosts} }\nssh {\nuser = "deploy"\nbecome = true\n}\n${steps}}\n`;
    const configure = (port: number) =>
      write(
        "main.circuit.hcl",
        renderCircuit("one", `a = "${first.address}"`, renderFile("mine1")) +
          renderCircuit(
            "two",
            `a = "${first.address}", b = { address = "${second.address}", port = ${port} }`,
            renderFile("mine2"),
          ),
      );
    configure(22);
    await apply();
    await first.must("touch /etc/mine3.conf");
    for (const engine of ["-engine=embedded", ...findEngines().map(({ program }) => `-engine=${program}`)]) {
      const { unmanaged } = JSON.parse(await run(2, "drift", "-unmanaged", "-circuit=one", "-json", engine));
      expect(unmanaged.surveyed_hosts).toEqual(["a"]);
      expect(unmanaged.findings.filter(({ name }: { name: string }) => name.includes("mine"))).toMatchObject([
        { name: "/etc/mine3.conf", status: "new", grants_access: false, hosts: ["a"] },
      ]);
    }
    configure(1);
    const report = JSON.parse(await run(3, "drift", "-unmanaged", "-accept", "-json"));
    expect(report).toMatchObject({ unread_hosts: ["b"], unmanaged: { surveyed_hosts: ["a"] } });
    write("unmanaged-baseline.json", "{");
    expect(await run(1, "drift", "-unmanaged")).toContain("Invalid baseline");
    expect(await run(1, "drift", "-unmanaged", "-untrusted")).toContain("Option not allowed with -untrusted");
  });
});
