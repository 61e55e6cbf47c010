---
bugfixes:
  - >-
    MonsterStack - the page names Redis or the image service when it is down, and offers no picture or download that would fail.
  - >-
    MonsterStack - the browser's Back button shows the previous monster. The form puts the name into the address;
    ``POST /`` still works.
  - MonsterStack - a name keeps its joiners, as in emoji and in Persian. Such a name gets another monster than before.
  - MonsterStack - a long paste gets a message, and a wrong address gets a page. Clients that are no browsers still get JSON.
  - MonsterStack - a language with a region, such as ``en-GB``, wins against a less wanted language.
  - The manual's search puts the guide first, and finds a section by its commands. The colours follow the system's setting.
