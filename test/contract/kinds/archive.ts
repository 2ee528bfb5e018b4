import { invalidTransfers } from "../invalid-transfers.ts";
import type { KindContract } from "../kind-contract.ts";

const app = (root: string) => ({
  path: `${root}/app`,
  name: "app",
  host_source: "/srv/www/app-1.tar",
  strip: 1,
});
const newer = (root: string) => ({ ...app(root), host_source: "/srv/www/app-2.tar" });
const life = {
  settings: app,
  known: "path",
  edited: newer,
  proof: (root: string) => `grep -q 1 ${root}/app/bin/run`,
  vanish: (root: string) => `rm -r ${root}/app`,
};

export const contract: KindContract = {
  type: "conn3x_archive",
  labTest: "software/archive.test.ts",
  notGenerated: ["host_source", "strip"],
  valid: { path: "/a", url: "https://example.com/a.tgz" },
  invalid: [
    [{ path: "a" }, "path"],
    [{ path: "/a\nb" }, "path"],
    [{ name: "a b" }, "name"],
    [{ url: null }, "url"],
    [{ source: "", url: null }, "source"],
    [{ host_source: "a", url: null }, "host_source"],
    [{ strip: -1 }, "strip"],
    [{ include: ["/bin"] }, "include"],
    [{ exclude: ["doc/"] }, "exclude"],
    [{ owner: "" }, "owner"],
    [{ group: "a:b" }, "group"],
    ...invalidTransfers,
    [{ on_remove: "x" }, "on_remove"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  labLife: [
    {
      ...life,
      another: (root) => ({ ...app(root), path: `${root}/other` }),
      drift: { script: (root) => `echo by hand >${root}/app/bin/run`, paths: ["differing[0]"] },
    },
    {
      ...life,
      title: "identified by its name",
      anotherBy: "name",
      another: (root) => ({ ...app(root), name: "other", strip: 0 }),
    },
  ],
};
