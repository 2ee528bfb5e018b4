/** @module Runs the stories about the content of files. */
import { samples } from "../../stories/sample.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { defineStoryTests } from "./story-suite.ts";

describeLab("stories about the content of files", () => defineStoryTests(samples.content));
