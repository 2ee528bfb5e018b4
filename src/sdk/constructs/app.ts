/**
 * @module The root of a tree of constructs where there is no CDK.
 */
import { resolve } from "node:path";
import { Construct, type IConstruct } from "constructs";
import { addTarget, SynthesisError } from "./target.ts";
import { writeAndCompile } from "./write.ts";

/** Checks or changes constructs before synthesis. The same object works as an `IAspect` of either CDK. */
export interface Aspect {
  visit(node: IConstruct): void;
}

export interface AppProps {
  /** The directory to write. Other files in it stay, among them a local state. Default `conn3x.out`. */
  readonly outdir?: string;
  /** Each visits every construct, parents first. */
  readonly aspects?: readonly Aspect[];
}

/** One configuration directory, with one state. */
export class App extends Construct {
  /** Absolute. */
  readonly outdir: string;
  readonly #pendingAspects: Aspect[];

  constructor({ outdir = "conn3x.out", aspects = [] }: AppProps = {}) {
    super(undefined as never, "");
    this.outdir = resolve(outdir);
    this.#pendingAspects = [...aspects];
    addTarget({ root: this, directory: () => this.outdir });
  }

  /** Runs the aspects, once, and the validations of all constructs. @throws SynthesisError */
  prepare(): this {
    for (const aspect of this.#pendingAspects.splice(0))
      for (const construct of this.node.findAll()) aspect.visit(construct);
    const errors = this.node
      .findAll()
      .flatMap(({ node }) => node.validate().map((error) => `[${node.path}] ${error}`));
    if (errors.length > 0) throw new SynthesisError(this, `Validation failed:\n${errors.join("\n")}`);
    return this;
  }

  /** Prepares, writes and compiles. @throws SynthesisError with all that the compiler finds wrong */
  synth(): void {
    writeAndCompile(this.prepare());
  }
}
