/** @module Runs the stories about accounts and access. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about accounts and access", () => defineStoryTests(samples.access));
