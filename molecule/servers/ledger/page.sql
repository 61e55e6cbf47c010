SELECT text, author FROM notes
