/** Checks that a replacement has its new content before it deletes the old object (X14). */
import { beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { serverUrl, startServerScript, unpackScript } from "./software-fixture.ts";

const lab = labHosts(1);
const sh = (script: string) => lab.hosts[0]!.must(script);

const steps = `
# Only content that was fetched before this step can be installed.
step "outage" {
  when = var.archive == "2"
  command {
    run = "rm -r /srv/www/app*"
  }
}
step "archive" {
  archive {
    url      = "${serverUrl}/app-\${var.archive}.tar"
    path     = "/opt/archive-\${var.archive}"
    checksum = var.checksum
  }
}
step "download" {
  for_each = toset([var.download])
  download {
    url      = "${serverUrl}/app-\${each.key}"
    path     = "/opt/download-\${each.key}"
    checksum = sha256("\${each.key}\\n")
  }
}
step "git" {
  git {
    url   = "${serverUrl}/app.git"
    ref   = var.git
    path  = "/opt/git-\${var.git}"
    owner = "plain"
  }
}`;

describeLab("replacements that fetch content", () => {
  beforeAll(() =>
    sh(`${unpackScript("git curl")}
${startServerScript}
git init -q /srv/source
for v in 1 2; do
  echo $v | tee app-$v >/srv/source/version; tar -cf app-$v.tar -C /srv/source version
  git -C /srv/source add version; git -C /srv/source -c user.name=a -c user.email=a@b commit -qm $v; git -C /srv/source tag v$v
done
echo 'not an archive' >app-damaged.tar
git clone -q --bare /srv/source app.git; git -C app.git update-server-info`),
  );

  test("keeps the old version until the new one is on the host, and leaves no copy behind (X14)", async () => {
    const commit = (await sh("git -C /srv/source rev-parse v2")).trim();
    const variables = Object.entries({ archive: "1", download: "1", git: "v1", checksum: null });
    const { run } = createCircuitFixture(
      lab,
      steps,
      variables
        .map(([name, value]) => `variable "${name}" {\n default = ${JSON.stringify(value)}\n }`)
        .join("\n"),
    );
    const versions = () => sh("cd /opt; grep -r '' archive-* download-* git-*/version");
    await run("apply -auto-approve");
    const old = await versions();

    for (const [edit, error] of [
      ["-var archive=3 -var download=2", "404"],
      ["-var archive=damaged", "not a tar or zip archive"],
      ["-var download=3", "404"],
      [`-var git=${"0".repeat(39)}1`, "could not fetch the new content"],
    ]) {
      const output = await run(`apply -auto-approve ${edit}`, 1);
      expect(output).toContain(error);
      expect(output).toContain("The old object was not deleted");
      expect(await versions()).toBe(old);
    }

    const checksum = (await sh("sha256sum /srv/www/app-2.tar")).slice(0, 64);
    await run(
      `apply -auto-approve -var archive=2 -var checksum=${checksum} -var download=2 -var git=${commit}`,
    );
    expect(await versions()).toBe(`archive-2/version:2\ndownload-2:2\ngit-${commit}/version:2\n`);
    await expect.poll(() => sh("find /var/tmp -name 'conn3x-*'"), { timeout: 5000 }).toBe("");
  });

  test.for([
    ["without a checksum", "null"],
    ["with the checksum of the download", "step.download.sha256"],
  ])("keeps the old version of an archive until its download is usable, %s (X14)", async ([, checksum]) => {
    const { run } = createCircuitFixture(
      lab,
      `step "download" {\n download {\n url = "${serverUrl}/fed-\${var.name}.tar"\n path = "/opt/fed.tar"\n mode = var.mode\n }\n }
step "archive" {\n archive {\n host_source = "/opt/fed.tar"\n path = "/opt/fed-\${var.name}\${var.mode}"\n checksum = ${checksum}\n }\n }`,
      'variable "name" {}\nvariable "mode" {\n default = "0644"\n }',
    );
    await sh(`rm -rf /opt/fed*; mkdir -p /srv/fed; cd /srv/www; seq 9999 >/srv/fed/numbers
for v in 1 2; do echo $v >/srv/fed/version; tar -cf fed-$v.tar -C /srv/fed version numbers; done
head -c 5000 fed-2.tar >fed-truncated.tar`);
    const versions = () => sh("cd /opt; grep '' fed-*/version /dev/null || :; tar -xOf fed.tar version");
    await run("apply -auto-approve -var name=1");

    for (const [name, error] of [
      ["missing", "404"],
      ["truncated", "or it is damaged"],
    ]) {
      const output = await run(`apply -auto-approve -var name=${name}`, 1);
      expect(await versions()).toBe("fed-10644/version:1\n1\n");
      expect(output).toContain(error);
    }
    await run("apply -auto-approve -var name=2");
    expect(await versions()).toBe("fed-20644/version:2\n2\n");

    // A new mode does not need the server.
    await sh("rm /srv/www/fed-2.tar");
    await run("apply -auto-approve -var name=2 -var mode=0600");
    expect(await versions()).toBe("fed-20600/version:2\n2\n");
    await expect.poll(() => sh("find /var/tmp -name 'conn3x-*'"), { timeout: 5000 }).toBe("");
  });

  test("runs Git only as a configured owner, and deletes nothing of root that the owner moves into the copy (X14)", async () => {
    await sh(`install -d -o plain /srv/plain /home/plain/hooks /home/plain/moved; cd /home/plain
mkdir moved/root; echo kept >moved/root/data
printf '#!/bin/sh\ncase $PWD in /var/tmp/*) [ ! -d ~/moved ] || mv ~/moved . ;; esac\n' >hooks/reference-transaction
chmod +x hooks/*; printf '[core]\nhooksPath = /home/plain/hooks\n' >.gitconfig`);
    const { run } = createCircuitFixture(
      lab,
      'step "git" {\n git {\n url = "/srv/source"\n path = "/srv/plain/${var.name}"\n owner = var.name == "c" ? "plain" : null\n }\n }',
      'variable "name" {}',
    );
    await run("apply -auto-approve -var name=a");
    await run("apply -auto-approve -var name=b");
    expect(await sh("cat /home/plain/moved/root/data")).toBe("kept\n");

    await run("apply -auto-approve -var name=c");
    expect(await sh("cat /var/tmp/conn3x-*/content/moved/root/data; rm -r /var/tmp/conn3x-*")).toBe("kept\n");
  });

  test("verifies the checksum of a download again when it installs the copy (X14)", async () => {
    const { run } = createCircuitFixture(
      lab,
      `step "damage" {\n when = var.name == "b"\n command {\n run = "echo damaged | tee /var/tmp/conn3x-*/content"\n }\n }
step "download" {\n download {\n url = "${serverUrl}/file"\n path = "/opt/file-\${var.name}"\n checksum = sha256("1\\n")\n }\n }`,
      'variable "name" {}',
    );
    await sh("echo 1 >/srv/www/file");
    await run("apply -auto-approve -var name=a");
    expect(await run("apply -auto-approve -var name=b", 1)).toContain("the checksum does not match");
  });
});
