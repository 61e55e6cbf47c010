"""What the scenarios under molecule/ share to look at their machines and to do things to them.

`cluster`: the inventory's nodes, a shell on each, the page, playbooks as a user runs them.
`life`: what a manager says of nodes. `shop`: the suite cluster's stack and steps.
`rollouts`: releases that run meanwhile.
`tiny`: a stack that comes up in seconds. `walls`: firewalls, seen from both sides.
`health`: the check between the tests of a suite. `sampling`: which of many cases run.
"""
