/**
 * OpenTofu and Terraform print every computed attribute that is not declared sensitive. An attribute that is derived
 * from settings must therefore be concealed, or be listed here with the reason why it may be printed.
 */
import { expect, test } from "vitest";
import { dataSources, kinds } from "../../src/resources/index.ts";

const printable: Readonly<Record<string, string>> = {
  "names an object or a path":
    "directory.differing directory.extra tree.extra git.branch git.modified lvm.inactive_volumes python_environment.differing archive.differing certificate.differing compose.differing container.broken_connections stat.real_path read_file.real_path find.files getent.entries",
  "describes a device":
    "mount.identity_error swap.identity_error filesystem.identity_error lvm.identity_error",
  "is a count of matches": "replace.pending",
  "is chosen by the host or the remote": "git.commit git.upstream lvm.device_uuids lvm.volume_uuids",
  "is the digest of a whole archive, not of a setting":
    "archive.source_sha256 release_directory.source_sha256",
  "is the output of a script, which the step controls":
    "command.stdout command.stderr custom_facts.facts query.stdout query.stderr data.command.stdout data.command.stderr",
};

test("conceals every derived attribute that could reveal a secret", () => {
  const schemas = [
    ...[...kinds].map(([type, { schema }]) => [type, schema] as const),
    ...[...dataSources].map(([type, { schema }]) => [`data.${type}`, schema] as const),
  ];
  const printed = schemas.flatMap(([type, { attributes }]) =>
    Object.entries(attributes)
      .filter(([name, { follows, reveals }]) => name !== "id" && (follows ?? reveals ?? []).length > 0)
      .filter(([, attribute]) => !attribute.concealed && attribute.type.kind !== "bool")
      .map(([name]) => `${type.replace("conn3x_", "")}.${name}`),
  );
  expect(printed.sort()).toEqual(Object.values(printable).join(" ").split(" ").sort());
});

test("conceals the IDs that contain free text or its digest", () => {
  const concealed = [...kinds.values()].filter(({ schema }) => schema.attributes.id!.concealed);
  expect(concealed.map(({ type }) => type)).toEqual(
    ["line", "replace", "http_request", "wait_for", "wait_for_action"].map((name) => `conn3x_${name}`),
  );
});
