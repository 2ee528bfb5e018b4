/**
 * @module Marks the root state of a sharded workspace, so that no engine mistakes it for a complete state.
 *
 * The marker is a resource of OpenTofu's built-in provider, with an alias that no configuration declares. OpenTofu and
 * Terraform can show such a state, but refuse every plan with an error that quotes the name and the alias. The embedded
 * engine keeps the marker like the resource of any other provider.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { StateFile, UnmanagedStateResource } from "./state.ts";

const head = { mode: "managed", type: "terraform_data", name: "conn3x_state_is_sharded" };

const marker: UnmanagedStateResource = {
  ...head,
  module: "",
  address: `${head.type}.${head.name}`,
  json: JSON.stringify({
    ...head,
    provider: 'provider["terraform.io/builtin/terraform"].run_conn3x_shards_merge_first',
    instances: [
      {
        schema_version: 0,
        attributes: { id: "sharded", input: null, output: null, triggers_replace: null },
        sensitive_attributes: [],
      },
    ],
  }),
};

type ForeignResources = Pick<StateFile, "foreign">;

export const hasShardedMarker = ({ foreign }: ForeignResources): boolean =>
  foreign.some(({ address }) => address === marker.address);

/** Returns a copy of a state with or without the marker. */
export const withShardedMarker = (file: StateFile, isSharded: boolean): StateFile => ({
  ...file,
  foreign: [
    ...file.foreign.filter(({ address }) => address !== marker.address),
    ...(isSharded ? [marker] : []),
  ],
});

/** Returns an error if a state is the root state of a sharded workspace, for a command that expects a complete state. */
export const checkNotSharded = (file: ForeignResources): Diagnostic | undefined =>
  hasShardedMarker(file)
    ? errorDiagnostic(
        "state-sharded",
        "State is sharded",
        'The instances of this workspace are stored in shards, but the configuration has no fleet block. Restore the block, or run "conn3x shards merge" to combine the shards into one state.',
      )
    : undefined;
