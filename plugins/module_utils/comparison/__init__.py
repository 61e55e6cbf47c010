"""Compare a stack file or a recorded release with what the cluster runs."""
