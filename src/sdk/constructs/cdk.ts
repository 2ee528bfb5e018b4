/**
 * @module Lets CDK Terrain and CDKTF stacks contain `Circuit` constructs, the equivalent of Ansible plays. Both
 * libraries have the same API, and only the one that created the stack is loaded.
 * Circuits are written to separate files next to `cdk.tf.json`. Inside that file they would be plain resources, and
 * would lose their host batches, tags and host groups.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import type { TerraformStack } from "cdktn";
import { Construct } from "constructs";
import { writeFileSync } from "../../platform/files/write.ts";
import { Block } from "./blocks.ts";
import { recordCallSite } from "./call-site.ts";
import { expr } from "./expression.ts";
import { hasPlaceholder } from "./expression-placeholder.ts";
import type { Inputs } from "./input-types.ts";
import type { Ssh } from "./kinds.generated.ts";
import { addTarget, type CdkTokenAdapter, getTarget, SynthesisError } from "./synthesis-target.ts";
import { synthesize } from "./synthesize.ts";
import { writeAndCompile } from "./write-synthesized-files.ts";

type CdkLibrary = typeof import("cdktn");

export interface Conn3xProviderProps {
  /** The default SSH connection settings for all hosts in the stack. */
  readonly ssh?: Inputs<Ssh>;
}

/**
 * Adds the Conn3x provider to a `TerraformStack`. Create it before any `Circuit` construct. As with any provider, keep
 * it in the stack until all of its resources have been destroyed.
 */
export class Conn3xProvider extends Construct {
  constructor(scope: Construct, id: string, props: Conn3xProviderProps = {}) {
    super(scope, id);
    const cdk = loadCdk(this);
    const stack = cdk.TerraformStack.of(this);
    extendSynthesis(cdk, stack);
    recordCallSite(
      new Block(this, "provider", { type: "provider", labels: ["conn3x"], body: props }),
      new.target,
    );

    // Guard against stale generated files, since the CDK never cleans its output directory. The files refer to this
    // local value, so they fail validation once this construct is removed from the stack.
    new cdk.TerraformLocal(this, "present", true).overrideLogicalId("stack_has_a_Conn3xProvider");
    const body = { conn3x_files_are_current: expr`local.stack_has_a_Conn3xProvider` };
    recordCallSite(new Block(this, "guard", { type: "locals", body }), new.target);

    // Synthesize the Conn3x constructs from a `toTerraform` hook. The CDK collects cross-stack references during that
    // phase, so it would miss any references that are resolved later.
    new cdk.TerraformElement(this, "references").toTerraform = () => {
      synthesize(stack);
      return {};
    };
  }
}

/**
 * Loads the CDK library that created a construct's stack. The library is identified by the package name that jsii
 * attaches to each class.
 */
function loadCdk(construct: Construct): CdkLibrary {
  for (const scope of construct.node.scopes) {
    for (let type = scope.constructor; type !== null; type = Object.getPrototypeOf(type)) {
      const name = /^(cdktn|cdktf)\.TerraformStack$/.exec(
        Reflect.get(type, Symbol.for("jsii.rtti"))?.fqn,
      )?.[1];
      if (name !== undefined) return createRequire(__filename)(name);
    }
  }
  throw new SynthesisError(
    construct,
    "A Conn3xProvider must be created inside a cdktn or cdktf TerraformStack.",
  );
}

function extendSynthesis(cdk: CdkLibrary, stack: TerraformStack): void {
  let { outdir } = cdk.App.of(stack);
  addTarget({
    root: stack,
    directory: () => resolve(outdir, cdk.Manifest.stacksFolder, stack.node.id),
    tokens: createTokenAdapter(cdk),
  });
  const original = stack.synthesizer;
  stack.synthesizer = {
    synthesize(session) {
      outdir = session.outdir;
      original.synthesize(session);
      if (hasPlaceholder(JSON.stringify(stack.toTerraform())))
        throw new SynthesisError(
          stack,
          "A string in a CDK construct contains a Conn3x expression. Wrap the expression in Token.asString(expression).",
        );
      process.stderr.write(writeAndCompile(stack));
      createLockFile(getTarget(stack).directory());
    },
  };
}

/**
 * Creates an empty dependency lock file unless the stack has one. Without the file, `cdktf deploy` and `cdktn deploy`
 * run `providers lock`, which ignores mirrors and fails for a provider that is not in a registry. `init` fills the file.
 */
function createLockFile(directory: string): void {
  const path = join(directory, ".terraform.lock.hcl");
  if (!existsSync(path)) writeFileSync(path, "");
}

function createTokenAdapter({
  Tokenization,
  DefaultTokenResolver,
  StringConcat,
}: CdkLibrary): CdkTokenAdapter {
  const resolver = new DefaultTokenResolver(new StringConcat());
  return {
    isToken(value) {
      if (!Array.isArray(value)) return Tokenization.reverse(value).length > 0;
      // `Tokenization.reverse` assumes that every array is a list of strings.
      if (typeof value[0] === "string") return Tokenization.reverseList(value) !== undefined;
      return typeof value[0] === "number" && Tokenization.reverseNumberList(value) !== undefined;
    },
    resolve: (token, scope) => Tokenization.resolve(token, { scope, resolver, preparing: true }),
  };
}
