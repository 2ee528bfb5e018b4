/**
 * @module `conn3x_repository`: a source of packages, with its key.
 *
 * Faults of `apt_repository`, `apt_key`, `yum_repository` and their like that it avoids (test/e2e/software/repository.test.ts): a
 * wrong repository stays and breaks every later update; an edit adds a second entry; "Conflicting values set for option
 * Signed-By"; a binary key in a file named `.asc`; the next package is not found, because the lists count as fresh.
 *
 * Reported in gantsign/ansible-role-visual-studio-code#263.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { changesAny } from "../../framework/drift-list.ts";
import type { StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { hashOf } from "../../framework/paths/whole-file.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { planRendered } from "../../framework/text/rendered.ts";
import { type RepositoryFacts, type RepositorySubject, repositoryFacts } from "./facts.ts";
import { formats, hasKey, isFlat } from "./formats.ts";
import { definitionSettings, keySettings, repositorySchema } from "./schema.ts";
import { deleteRepository, writeRepository } from "./write.ts";

export const repositoryKind: StepKind<RepositoryFacts, RepositorySubject> = {
  role: "step",
  name: "repository",
  type: "conn3x_repository",
  example: `step "vendor" {
  repository {
    name    = "vendor"
    url     = "https://packages.example.com/debian"
    suites  = ["bookworm"]
    key_url = "https://packages.example.com/key.gpg"
  }
}`,
  schema: repositorySchema,
  id: nameId,
  imported: importName,
  check: checkRepository,
  facts: repositoryFacts,
  isOurs: ({ definition }) => definition !== null,
  observe: observeRepository,
  plan: planRepository,
  asFound: [...definitionSettings, ...keySettings, "enabled", "rendered", "key_sha256"],
  exclusive: () => "packages",
  makesHolder: (found) => found.state === "present" && found.facts.keySha256 === null,
  ...guarded<RepositoryFacts>({
    noun: "repository",
    obstacles: (want, { format }) => format.check?.(want) ?? [],
    operate: operateRepository,
    remove(prior, facts, keyMade = false) {
      const script = deleteRepository(prior, facts, keyMade || prior.on_remove === "delete");
      return [{ do: "script", script, purpose: `remove the repository ${String(prior.name)}`, own: false }];
    },
  }),
};

function checkRepository(config: PlainObject): readonly Diagnostic[] {
  const { key_url: url, key_checksum: checksum } = config;
  if (typeof url === "string" && /^(http|ftp):/.test(url) && checksum === null)
    return [
      obstacle(
        "key_url",
        "unverified-repository-key",
        "Key is not protected",
        "Anybody on the network could replace a key that is fetched without TLS. Use https://, or set key_checksum.",
      ),
    ];
  if (url === null && typeof checksum === "string")
    return [
      obstacle(
        "key_checksum",
        "checksum-requires-url",
        "Checksum without a URL",
        "key_checksum goes with key_url.",
      ),
    ];
  if (stringsOf(config.suites).some(isFlat) && stringsOf(config.components).length > 0)
    return [
      obstacle(
        "components",
        "flat-repository-with-components",
        "Flat repository with components",
        "A suite that ends with a slash is a path, and has no components.",
      ),
    ];
  return [];
}

function observeRepository(
  { manager, format, definition, keySha256 }: RepositoryFacts,
  object: PlainObject,
): PlainObject {
  const enabled = !format.disabled.test(definition ?? "");
  return {
    ...object,
    url: object.url ?? /^(?:URIs:|baseurl\s*=|(?=\w+:\/))\s*(\S+)/im.exec(definition ?? "")?.[1] ?? "",
    manager: manager.name,
    enabled: enabled === (object.enabled ?? true) ? object.enabled! : enabled,
    rendered: definition && format.withoutSwitch(definition),
    key_sha256: hasKey(object) ? keySha256 : null,
  };
}

/** The text is known once the host's package manager is. An unknown `key_sha256` is what makes an apply download the key. */
function planRepository(diff: ResourceDiff): void {
  const format = formats.get(String(diff.get("manager")));
  if (format === undefined) diff.setNewComputed("rendered");
  else planRendered(diff, { from: ["name", ...definitionSettings, ...keySettings], render: format.render });

  const [key, url] = [diff.get("key"), diff.get("key_url")];
  const isEdited = changesAny(diff, keySettings);
  if (!isEdited && (diff.isTheirs("key") || diff.isTheirs("key_url"))) return;
  if (typeof key === "string") diff.setNew("key_sha256", hashOf(Buffer.from(key)));
  else if (key === null && url === null) diff.setNew("key_sha256", null);
  else if (isEdited || diff.prior("key_sha256") !== diff.lastApplied("key_sha256"))
    diff.setNewComputed("key_sha256");
}

function operateRepository(
  want: PlainObject,
  facts: RepositoryFacts,
  prior?: PlainObject,
): readonly Operation[] {
  const { format } = facts;
  const [rendered, enabled] = [setting(want, "rendered") ?? format.render(want), want.enabled !== false];
  const seen = observeRepository(facts, want);
  const writesKey = hasKey(want) && (facts.keySha256 === null || want.key_sha256 !== facts.keySha256);
  const keyOf = (object: PlainObject | undefined) =>
    object && hasKey(object) ? format.keyPath(object) : undefined;
  const obsoleteKey = keyOf(prior) === keyOf(want) ? undefined : keyOf(prior);
  if (seen.rendered === rendered && seen.enabled === want.enabled && !writesKey && obsoleteKey === undefined)
    return [];
  return [
    {
      do: "script",
      script: writeRepository(want, facts, {
        definition: format.withSwitch(rendered, enabled),
        writesKey,
        obsoleteKey,
      }),
      purpose: `set up the repository ${String(want.name)}`,
      advice: "Its files on the host are as they were before.",
      own: true,
      timeout: 900,
      work: "packages",
    },
  ];
}
