---
major_changes:
  - Each backup has the record of the release that ran, and ``volume backup list`` shows it. Run ``apply`` once, so that the nodes get the new
    backup program.
  - The command ``recover`` brings back the release that belongs to the data, with the recorded versions of its images. If the checkout has other
    sources, it asks, or needs ``--sources recorded`` or ``--sources checkout``. So do ``node replace`` and ``node remove --dead`` before they
    rebuild an image.
minor_changes:
  - The command ``volume restore`` says if a snapshot is older than a release's jobs.
bugfixes:
  - After a failed release, ``deploy --values-only`` recorded that release's commit and jobs' images in place of the running ones.
