/** @module The part of the configuration model that describes `ephemeral` blocks. */
import type { SourceRange } from "../diagnostics/source.ts";
import type { Expression, HclBody } from "../lang/hcl/syntax-tree.ts";

/** An `ephemeral "conn3x_…"` block. Its values exist only while a command runs. */
export interface EphemeralResource {
  /** The resource type, such as `conn3x_sops`. */
  readonly type: string;
  readonly name: string;
  /** The address within the module, such as `ephemeral.conn3x_sops.secrets`. */
  readonly address: string;
  readonly forEach: Expression | undefined;
  readonly count: Expression | undefined;
  /** The `provider` argument. The embedded engine ignores it, because no provider setting affects these resources. */
  readonly provider: Expression | undefined;
  /** The arguments and nested blocks that the schema defines, without meta-arguments. */
  readonly body: HclBody;
  /** The addresses in `depends_on`. */
  readonly dependsOn: readonly string[];
  /** The source range of each `depends_on` entry, keyed by address. */
  readonly dependsOnRanges: ReadonlyMap<string, SourceRange>;
  /** The range of the block's header. */
  readonly range: SourceRange;
}
