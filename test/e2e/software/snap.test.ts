/** Tests `snap` against a stub, because snapd needs the Snap Store, which lab hosts cannot reach. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { setUpSoftwareTests } from "./software-fixture.ts";

describeLab("snap", () => {
  const { lab, sh, host, settled, converge, remove } = setUpSoftwareTests();
  beforeAll(() =>
    host().must(
      "cat >/usr/bin/snap; chmod +x /usr/bin/snap; touch /run/snapd.socket",
      readFileSync(join(import.meta.dirname, "snap-stand-in.sh")),
    ),
  );

  test("changes only the settings that differ and treats equivalent spellings as equal", async () => {
    const tool = {
      name: "tool",
      channel: "edge",
      classic: true,
      options: { port: "80", name: "a b" },
      on_remove: "delete",
    };
    const first = await settled("snap", tool);
    await remove(
      "snap",
      await converge("snap", { ...tool, channel: "1.30", hold: true, options: { port: "80.0" } }, first),
    );
    expect((await sh("cat /var/log/snap-calls")).split("\n")).toEqual([
      "wait system seed.loaded",
      "install --channel=latest/edge --classic tool",
      "set tool name=a b port=80",
      "refresh --channel=1.30/stable --classic tool",
      "refresh --hold tool",
      "unset tool name",
      "remove tool",
    ]);
  });

  labContractSuite(lab, import.meta.filename);
});
