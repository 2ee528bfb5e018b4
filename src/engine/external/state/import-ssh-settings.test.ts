import { expect, test } from "vitest";
import { compileFiles } from "../../../compiler/testing/compile-files.ts";
import { createProvider } from "../../../core/create-provider.ts";
import { SourceFile } from "../../../diagnostics/source.ts";
import { createSessionPool } from "../../../host/ssh/session-pool.ts";
import { kinds } from "../../../resources/index.ts";
import { getPath } from "../../../values/nested-values.ts";
import { at } from "../../../values/path.ts";
import { objectValue, stringValue, type Value } from "../../../values/value.ts";
import { DiagnosticCollector } from "../../evaluate/diagnostic-collector.ts";
import { evaluateImportTargets } from "../../plan/stored/imports.ts";
import { loadKnownConfiguration } from "../plan/static-configuration.ts";
import { createImportSource, withImportLogins } from "./import-ssh-settings.ts";

const text = `
locals {
  first = "10.0.1.5"
}
circuit "web" {
  hosts = { web1 = local.first, web2 = "10.0.1.6" }
  ssh {
    user = "deploy"
  }
  step "note" {
    file {
      path = "/srv/note"
    }
  }
  step "other" {
    ssh {
      user = "other"
    }
    file {
      path = "/srv/other"
    }
  }
}
import {
  to = conn3x_file.web__other["web1"]
  id = "ssh://10.0.1.5/srv/other"
}
import {
  to = conn3x_file.web__note["web1"]
  id = "web/web2:/srv/note"
}
`;

const configuration = compileFiles([new SourceFile("main.circuit.hcl", text)], { kinds, directory: "." });

/** Imports the given IDs, and returns the logins that the provider received and the resulting diagnostics. */
async function importIds(...ids: readonly string[]) {
  const { loaded } = loadKnownConfiguration(configuration, []);
  const logins: (Value | undefined)[] = [];
  const provider = withImportLogins(
    {
      ...createProvider({ sessions: createSessionPool() }),
      importResource: async (type, id, login) => {
        logins.push(login);
        const address = id.includes("10.0.1.5") ? "10.0.1.5" : "10.0.1.6";
        const state = objectValue({ ssh: objectValue({ address: stringValue(address) }) });
        return { imported: [{ type, state, private: new Uint8Array() }], diagnostics: [] };
      },
    },
    () => createImportSource(evaluateImportTargets(loaded, new DiagnosticCollector(), "passed"), loaded),
  );
  const responses = [];
  for (const id of ids) responses.push(await provider.importResource("conn3x_file", id));
  const users = logins.map((login) => login && getPath(login, at("user"))?.data);
  const addresses = logins.map((login) => login && getPath(login, at("address"))?.data);
  return { users, addresses, reported: responses.map(({ diagnostics }) => diagnostics) };
}

test("imports the ID of an import block with the login of its step", async () => {
  const { users, addresses, reported } = await importIds("ssh://10.0.1.5/srv/other");
  expect([users, addresses, reported]).toEqual([["other"], ["10.0.1.5"], [[]]]);
});

test("uses the login of the host that the ID names, and warns if it differs from the target's host", async () => {
  const { users, addresses, reported } = await importIds("web/web2:/srv/note");
  expect([users, addresses]).toEqual([["deploy"], ["10.0.1.6"]]);
  expect(reported[0]).toMatchObject([
    { severity: "warning", summary: "Object imported from a different host" },
  ]);
});

test("derives the login from the ID alone if no import block matches", async () => {
  expect(
    await importIds("ssh://10.0.1.5/srv/else", "web/web1:/srv/else", "web/web9:/x", "db/web1:/x"),
  ).toEqual({
    users: [undefined, "deploy", undefined, undefined],
    addresses: [undefined, "10.0.1.5", undefined, undefined],
    reported: [[], [], [], []],
  });
});
