/** Triggers the diagnostic codes of the kinds that edit a part of a file. */
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { defineDiagnosticCases } from "./diagnostic-cases.ts";

describeLab("diagnostic codes of file edits", () => {
  const triggers = defineDiagnosticCases(labHosts(1));

  triggers("line", "missing-argument", {
    settings: 'path = "/srv/a"',
    detail: 'Set "line", "regexp" or both',
  });
  triggers("line", "file-not-found", {
    settings: 'path = "/srv/missing"; line = "a"',
    detail: "/srv/missing does not exist",
  });
  triggers("line", "file-not-found", {
    when: "the file is deleted after the plan",
    setUp: "echo b >/srv/vanishing",
    settings: 'path = "/srv/vanishing"; line = "a"',
    phase: "apply",
    beforeApply: "rm /srv/vanishing",
    detail: "/srv/vanishing does not exist",
  });
  triggers("line", "lines-removed", {
    setUp: "printf 'k=1\\nk=2\\n' >/srv/removed",
    settings: 'path = "/srv/removed"; regexp = "^k="; state = "absent"',
    detail: "2 lines will be removed",
  });
  triggers("line", "line-replaced", {
    setUp: "echo k=1 >/srv/replaced",
    settings: 'path = "/srv/replaced"; regexp = "^k="; line = "k=2"',
    detail: '"k=1"',
  });
});
