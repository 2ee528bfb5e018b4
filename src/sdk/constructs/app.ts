/** @module Defines `App`, the root construct for TypeScript programs that use Conn3x without CDKTF or CDK Terrain. */
import { resolve } from "node:path";
import { Construct, type IConstruct } from "constructs";
import { addTarget, SynthesisError } from "./synthesis-target.ts";
import { writeAndCompile } from "./write-synthesized-files.ts";

/**
 * A visitor that validates or modifies constructs before synthesis. It is compatible with `IAspect` in CDK Terrain and
 * CDKTF.
 */
export interface Aspect {
  visit(node: IConstruct): void;
}

export interface AppProps {
  /** The output directory. Other files in it, such as a local state file, are preserved. Defaults to `conn3x.out`. */
  readonly outdir?: string;
  /** The aspects to apply before synthesis. Each aspect visits every construct, parents before children. */
  readonly aspects?: readonly Aspect[];
}

/** The root of a construct tree. An app is synthesized to one configuration directory, which has its own state. */
export class App extends Construct {
  /** The absolute path of the output directory. */
  readonly outdir: string;
  readonly #pendingAspects: Aspect[];

  constructor({ outdir = "conn3x.out", aspects = [] }: AppProps = {}) {
    super(undefined as never, "");
    this.outdir = resolve(outdir);
    this.#pendingAspects = [...aspects];
    addTarget({ root: this, directory: () => this.outdir });
  }

  /**
   * Applies the aspects and validates all constructs. Aspects are applied only on the first call.
   *
   * @throws SynthesisError if a validation fails
   */
  prepare(): this {
    for (const aspect of this.#pendingAspects.splice(0))
      for (const construct of this.node.findAll()) aspect.visit(construct);
    const errors = this.node
      .findAll()
      .flatMap(({ node }) => node.validate().map((error) => `[${node.path}] ${error}`));
    if (errors.length > 0) throw new SynthesisError(this, `Validation failed:\n${errors.join("\n")}`);
    return this;
  }

  /**
   * Calls {@link prepare}, writes the configuration to the output directory and compiles it.
   *
   * @throws SynthesisError if validation or compilation fails. The message includes all compiler errors.
   */
  synth(): void {
    writeAndCompile(this.prepare());
  }
}
