/** Runs the service in docs/guides/ci.md with which a host applies its own configuration, and the commands for scripts. */
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const root = join(import.meta.dirname, "../../..");

function readBlock(page: string, info: string): string {
  const text = readFileSync(join(root, "docs/guides", page), "utf8");
  return text.split(`\`\`\`${info}\n`)[1]!.split("```")[0]!;
}

describeLab("a host that pulls its configuration", { timeout: 300_000 }, () => {
  const lab = labHosts(1);

  test("applies each new commit, and fails without a change if the commit is invalid", async () => {
    const [host] = lab.hosts;
    cpSync(process.execPath, join(host.rootDirectory, "opt/node"));
    const libraries = execFileSync("ldd", [process.execPath], { encoding: "utf8" });
    for (const [path] of libraries.matchAll(/\/\S*\/lib(?:atomic|stdc\+\+|gcc_s)\.\S+/g))
      cpSync(path, join(host.rootDirectory, "opt/lib", basename(path)), { dereference: true });
    cpSync(join(root, "dist"), join(host.rootDirectory, "opt/dist"), { recursive: true });
    const launcher = '#!/bin/sh\nLD_LIBRARY_PATH=/opt/lib exec /opt/node /opt/dist/conn3x.cjs "$@"\n';
    await host.must("cat >/usr/local/bin/conn3x && chmod +x /usr/local/bin/conn3x", launcher);
    await host.must("command -v git || apt-get install -qy git; git init -q /srv/origin");
    const commit = (setting: string) =>
      host.must(
        "cd /srv/origin && cat >main.circuit.hcl && git add . && git -c user.name=a -c user.email=a@b commit -qm edit",
        `circuit "self" {\n${readBlock("ci.md", "hcl")}step "motd" {\nfile {\npath = "/etc/pulled"\n${setting}\n}\n}\n}\n`,
      );
    await commit('content = "first"');
    await host.must("git clone -q /srv/origin /srv/infrastructure");
    const unit = "/etc/systemd/system/conn3x-pull";
    await host.must(`cat >${unit}.service`, readBlock("ci.md", "ini conn3x-pull.service"));
    await host.must(`cat >${unit}.timer`, readBlock("drift-and-history.md", "ini conn3x-repair.timer"));
    await host.must("systemctl enable --now conn3x-pull.timer");
    expect(await host.must("systemctl show -P Triggers conn3x-pull.timer")).toBe("conn3x-pull.service\n");

    const pull = () => host.must("systemctl start conn3x-pull; echo $? $(cat /etc/pulled)");
    expect(await pull(), await host.must("journalctl -u conn3x-pull")).toBe("0 first\n");
    // The first run has written an untracked .gitignore, and the second one appends to the tracked file.
    for (const pattern of ["*.log", "*.tmp"]) {
      await host.must("cat >>/srv/origin/.gitignore", `${pattern}\n`);
      await commit('content = "second"');
      expect(await pull()).toBe("0 second\n");
    }
    expect(await host.must("conn3x -chdir=/srv/infrastructure history")).toMatch(/(?: apply .*){2}/s);

    const conn3x = (args: string) => host.exec(`conn3x -chdir=/srv/infrastructure ${args}`);
    expect((await conn3x("kinds")).stdout).toContain("package");
    expect((await conn3x("kinds file")).stdout).toContain("step ");
    expect((await conn3x("explain host-key-changed")).stdout).toContain("ssh-keygen -R");

    await commit('contents = "third"');
    expect(await pull()).toBe("1 second\n");
    const { status, stdout } = await conn3x("validate -json -untrusted");
    expect(status).toBe(1);
    expect(JSON.parse(stdout).diagnostics).toContainEqual(
      expect.objectContaining({ code: expect.any(String), range: expect.any(Object) }),
    );
  });
});
