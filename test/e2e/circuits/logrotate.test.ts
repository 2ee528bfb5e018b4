/** Runs the tests of the logrotate circuit. The lab's repository lacks the package, so a second one is mounted. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { online } from "../../support/lab/online.ts";
import { must } from "../../support/lab/run.ts";
import { ensureTestImage } from "../../support/lab/test-image.ts";
import { builtProgram } from "../../support/program.ts";
import { repositoryRoot } from "./lab-project.ts";

/** Creates a flat apt repository in the directory `$1`. The package comes from this machine, which must run Debian 12. */
const createRepository = `set -e
cd "$1"
chmod 755 .
apt-get download logrotate
deb=$(ls *.deb)
{
  dpkg-deb --field $deb
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n' $deb $(stat -c %s $deb) $(sha256sum $deb | cut -d' ' -f1)
} >Packages
echo 'deb [trusted=yes] file:/srv/extra-apt ./' >extra.list`;

describeLab("conn3x test", () => {
  test("passes in the circuit logrotate", { timeout: 900_000 }, async () => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-logrotate-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    await must(online(["sh", "-c", createRepository, "sh", directory]));
    const options = [
      `--volume=${directory}:/srv/extra-apt:ro`,
      `--volume=${directory}/extra.list:/etc/apt/sources.list.d/extra.list:ro`,
    ];
    const { image, env } = await ensureTestImage();
    const { status, stdout, stderr } = await builtProgram.run(
      ["test", "-filter", "tests/apply.circuittest.hcl"],
      {
        cwd: join(repositoryRoot, "circuits/logrotate"),
        env: { ...env, TF_VAR_image: image, TF_VAR_container_options: JSON.stringify(options) },
      },
    );
    expect(status, stdout + stderr).toBe(0);
  });
});
