#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: stack_inputs
short_description: "[INTERNAL] Say what a run means by each of its stacks"
version_added: 0.1.0
description:
  - Reads the file that says what a stack is made of. Lays over it what the inventory says
    (C(NAME_settings), C(NAME_images), C(NAME_build_args)), what was typed, and what the cluster
    remembers.
  - The answer is plain data, so that later tasks need not evaluate it again. Ask again after a lock
    was taken, because others may have released something meanwhile.
  - Values of secrets are not evaluated and are never in the answer, only their names.
  - Says to which release it goes back, where a recorded one is asked for.
extends_documentation_fragment:
  - monsterstack.swarm.internal
  - monsterstack.swarm.attributes
  - monsterstack.swarm.attributes.reads
  - monsterstack.swarm.attributes.controller
options:
  stacks:
    description: The stacks that the run is about.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the stack.
        type: str
        required: true
      file:
        description: Its C(definition.yml), or the file that stands in for one.
        type: path
        required: true
      folder:
        description: The folder with its stack file or template.
        type: path
        required: true
  asked:
    description: What is asked for in this run.
    type: dict
    default: {}
    suboptions:
      tag:
        description: The tag as it was typed. Without one what runs stays, at first the stack's own.
        type: raw
      services:
        description: Names of the images that alone get the tag.
        type: list
        elements: str
        default: []
      scaled:
        description:
          - Whether words of the command line that are called like services are their replicas.
        type: bool
        default: false
      load:
        description: Whether images come from archives, so that all of them lie in the own registry.
        type: bool
        default: false
      pull:
        description:
          - Whether registries are asked anew which image each tag means, with O(asked.services) for
            these alone.
        type: bool
        default: false
      recorded:
        description: Whether a recorded release is made again.
        type: bool
        default: false
      release:
        description:
          - The number of that release. Default is the last good one with other images or configs.
          - A release that is not recorded is refused.
        type: raw
  running:
    description:
      - What runs, by the stack's name, as M(monsterstack.swarm.stack_lock) and
        M(monsterstack.swarm.stack_release) answer.
    type: dict
    default: {}
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

RETURN = r"""
stacks:
  description: What the run means by each stack, by its name.
  returned: when nothing is refused
  type: dict
  contains:
    name:
      description: Name of the stack.
      type: str
    tag:
      description: The tag of the release.
      type: str
    settings:
      description: Values for the template.
      type: dict
    scalable:
      description: Services that have a number of replicas to change.
      type: list
      elements: str
    scale:
      description:
        - For each scaled service C(replicas), and C(instead_of) for what the inventory says.
      type: dict
    port:
      description: The port of its page, V(0) for none.
      type: int
    build:
      description: Images that are built from sources, each with C(context) and C(repository).
      type: dict
    build_args:
      description: Arguments of these builds.
      type: dict
    upstream:
      description: References of images that others build.
      type: dict
    images:
      description: All images by name, as far as they are known without a registry.
      type: dict
    known:
      description: References that run now and stay, each with its digest.
      type: dict
    unknown:
      description: Names of the images whose digest has to be asked for.
      type: list
      elements: str
    secrets:
      description: Names of its secrets.
      type: list
      elements: str
    derived_secrets:
      description: Names of the secrets that are made from these.
      type: list
      elements: str
    renewable:
      description: Names of those secrets that may be replaced.
      type: list
      elements: str
    pins:
      description: Labels that one node each has, with the hosts to choose from.
      type: dict
    backup:
      description: Volumes to keep.
      type: list
      elements: dict
    probe:
      description: The page that is asked for during a rollout. Null for none.
      type: dict
    smoke:
      description: The pages that every node must answer after a deploy.
      type: list
      elements: dict
    before:
      description: Services that run once per release, before the others change.
      type: list
      elements: str
    hooks:
      description: Files of tasks that run before and after a release, by V(before) and V(after).
      type: dict
    lint:
      description: How the stack file is judged, with C(strict) and C(ignore).
      type: dict
    recorded:
      description: The recorded release that is made again, with C(number), C(tag) and C(when).
      type: dict
    links:
      description: Web interfaces, each with C(name), C(url), C(tunnel), C(user) and C(secret).
      type: list
      elements: dict
    shared_networks:
      description: Networks that this stack or another listed one shares with all stacks.
      type: list
      elements: str
    folder:
      description: The stack's folder.
      type: str
    file:
      description: Its C(definition.yml), or the file that stands in for one.
      type: str
    template:
      description: The path that its template has, if it has one.
      type: str
    hook_files:
      description: The whole paths of the hooks that exist.
      type: dict
    given_secrets:
      description: Names of the secrets that the inventory gives.
      type: list
      elements: str
    unread:
      description: Why a run from the cluster's record does without the definition; else empty.
      type: str
    errors:
      description: What is wrong, each with C(where), C(problem) and C(remedy).
      type: list
      elements: dict
    remarks:
      description: Warnings and notices for the lint, like C(errors) with C(level) and C(rule).
      type: list
      elements: dict
findings:
  description: Why there is no such release.
  returned: when refused
  type: list
  elements: str
"""
